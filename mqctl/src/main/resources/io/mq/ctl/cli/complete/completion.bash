# Completes mqctl in bash. Made by: mqctl completion bash
# To use it now: source <(mqctl completion bash)

_mqctl() {
  local program=${COMP_WORDS[0]/#\~/$HOME} cur=${COMP_WORDS[COMP_CWORD]} word
  COMPREPLY=()
  # Bash makes --name=value three words.
  [[ $cur == '=' ]] && cur=''
  while IFS=$'\t' read -r word _; do
    if [[ $word == :files ]]; then
      compopt -o filenames 2> /dev/null
      while IFS= read -r word; do COMPREPLY+=("$word"); done < <(compgen -f -- "$cur")
    else
      [[ $word == *[^A-Za-z0-9_./,=:@%+-]* ]] && word=$(printf %q "$word")
      COMPREPLY+=("$word")
    fi
  done < <("$program" complete -- "${COMP_WORDS[@]:1:COMP_CWORD-1}" "$cur" 2> /dev/null)
}

complete -F _mqctl mqctl
