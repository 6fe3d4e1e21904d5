# Usage: _drill_offer CURRENT PREVIOUS [WORD...], with the words between `drill` and the current one.
_drill_offer() {
  local current=$1 previous=$2 name="${3-} ${4-}"
  shift 2
  _drill_rule "flag $name" || name=${1-}
  choices=()
  if _drill_rule "value $name $previous"; then
    return
  elif [[ $current == -* ]]; then
    _drill_rule "flag $name"
  else
    _drill_rule "command $*" || true
    _drill_rule "argument $name"
  fi
}
