#compdef mqctl
# Completes mqctl in zsh. Made by: mqctl completion zsh
# To use it now: source <(mqctl completion zsh)

_mqctl() {
  local -a found
  found=("${(@f)$($words[1] complete -- "${(@)words[2,CURRENT]}" 2> /dev/null)}")
  if [[ $found[1] == *:files* ]]; then
    compset -P '--*='
    _files
  elif [[ -n $found[1] ]]; then
    # Each is a word and a description, separated by a tab; zsh wants a colon.
    found=("${(@)found//:/\\:}")
    found=("${(@)${(@)found%$'\t'}/$'\t'/:}")
    _describe mqctl found
  fi
}

if [[ $funcstack[1] == _mqctl ]]; then
  _mqctl "$@"
else
  compdef _mqctl mqctl
fi
