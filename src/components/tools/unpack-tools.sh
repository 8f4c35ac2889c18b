#!/bin/sh
# Unpacks the private root, and makes it the current one. The link changes last: a root that it leads to is complete and on the disk.
set -eu
: "${folder:?tools-ID}" "${uploads:?has busybox and tools.tar.gz}" "${linked:?programs that others need on the PATH}"
cd /opt/trivet
if [ ! -d "$folder" ]; then
  rm -rf "$uploads/root"
  mkdir "$uploads/root"
  "$uploads/busybox" tar -xzf "$uploads/tools.tar.gz" -C "$uploads/root"
  find "$uploads/root" -exec sync {} +
  mv -T "$uploads/root" "$folder"
fi
# SELinux lets systemd run scripts in /opt/*/libexec unconfined, but not those in a lib.
mkdir -p libexec /usr/local/lib /usr/local/bin
[ -e /usr/local/lib/trivet ] || ln -sfT /opt/trivet/libexec /usr/local/lib/trivet
if command -v restorecon > /dev/null; then restorecon -R "$folder" libexec || true; fi
"$folder/bin/curl" --version > /dev/null
for name in $linked; do
  (PATH=${PATH#/opt/trivet/tools/bin:} && command -v "$name" > /dev/null) || [ -L "/usr/local/bin/$name" ] || [ -e "/usr/local/bin/$name" ] ||
    ln -s /opt/trivet/tools/libexec/host-first "/usr/local/bin/$name"
done
sync /usr/local/lib /usr/local/bin .
ln -sfT "$folder" "$uploads/link"
mv -T "$uploads/link" tools
sync .
