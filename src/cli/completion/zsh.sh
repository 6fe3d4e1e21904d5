_drill() {
  local previous=${words[CURRENT - 1]} files='' missed=1
  local -a choices
  if compset -P 1 '--*='; then previous=${IPREFIX%=}; fi
  _drill_offer "$PREFIX" "$previous" "${(@)words[2,CURRENT - 1]}"
  _describe drill choices && missed=0
  [[ -n $files ]] && _files && missed=0
  return missed
}

compdef _drill drill etcd-drill
