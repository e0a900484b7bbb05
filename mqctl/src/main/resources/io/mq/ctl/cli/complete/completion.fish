# Completes mqctl in fish. Made by: mqctl completion fish
# To use it now: mqctl completion fish | source

function __mqctl_complete
  set -l line (commandline -opc)
  set -l cur (commandline -ct)
  set -l found ($line[1] complete -- $line[2..-1] "$cur" 2>/dev/null)
  if string match -q -- '*:files*' "$found[1]"
    set -l option (string match -r -- '^--[^=]*=' "$cur")
    __fish_complete_path (string replace -r -- '^--[^=]*=' '' "$cur") | string replace -r -- '^' "$option"
  else if set -q found[1]
    printf '%s\n' $found
  end
end

complete -c mqctl -f -a '(__mqctl_complete)'
