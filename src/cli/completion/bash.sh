_drill() {
  local current=$2 previous=$3 typed=${COMP_LINE:0:COMP_POINT} files='' choice
  local -a choices=()
  COMPREPLY=()
  # bash also splits words at `=` and `:`, as in `--as=cron` and `dir:build`.
  typed=${typed##* }
  case $typed in
    --*=*) previous=${typed%%=*} ;;
    *[=:]*) return ;;
  esac
  _drill_offer "$current" "$previous" "${COMP_WORDS[@]:1:COMP_CWORD-1}"
  for choice in "${choices[@]}"; do
    [[ $choice != "$current"* ]] || COMPREPLY+=("$choice")
  done
  if [[ -z $files ]]; then
    # bash 3, as on macOS, has no compopt.
    compopt +o default 2>/dev/null
  elif ((${#COMPREPLY[@]} > 0)); then
    # bash adds files itself only if there is no other match.
    while IFS= read -r choice; do COMPREPLY+=("$choice"); done < <(compgen -f -- "$current")
  fi
}

complete -o default -F _drill drill etcd-drill
