#!/usr/bin/env bash
# Makes a stand-in for an official image from this machine's files, and prints its id. Like the
# official images, it has an entry point that changes the owner of /data and drops root.
#   image.sh NAME PROGRAM-OR-FOLDER...
set -euo pipefail
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
chmod 755 "$root"
mkdir -p "$root"/{data,etc,usr/{bin,lib,lib64}}
mkdir -m 1777 "$root/tmp"
ln -s usr/bin usr/lib usr/lib64 "$root"
for name in sh cat chown grep id setpriv sleep timeout "${@:2}"; do
  if [[ -d $name ]]; then
    cp -a --parents "$name" "$root"
    find "$name" -name '*.so' -exec ldd {} +
  else
    cp "$(PATH=/usr/bin:/bin type -P "$name")" "$root/usr/bin/"
    ldd "$root/usr/bin/$name"
  fi
done | grep -o '[[:space:]]/[^ ]*' | tr -d ' \t' | sort -u | while read -r library; do
  mkdir -p "$root${library%/*}"
  cp "$library" "$root$library"
done
printf 'root:x:0:0::/:/bin/sh\nserver:x:999:999::/data:/bin/sh\n' > "$root/etc/passwd"
printf 'root:x:0:\nserver:x:999:\n' > "$root/etc/group"
cat > "$root/entrypoint" << 'END'
#!/bin/sh
[ "$(id -u)" = 0 ] || exec "$@"
chown -R server:server /data
exec setpriv --reuid server --regid server --clear-groups "$@"
END
chmod 755 "$root/entrypoint"
tar -C "$root" --owner 0 --group 0 -c . |
  podman import --quiet --change 'ENTRYPOINT ["/entrypoint"]' --change 'VOLUME /data' --change 'WORKDIR /data' - "$1"
