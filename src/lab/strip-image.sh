#!/bin/sh
# strip-image ROOT: makes Debian a stand-in for a minimal Rocky Linux, on which nothing can be installed. Any change below rebuilds the image.
set -eu
cd "${1:?}"
for name in 'dpkg*' 'apt*' 'deb*' 'perl*' 'python*' nft conntrack curl tar cmp diff openssl dash; do
  find usr/bin usr/sbin -maxdepth 1 -name "$name" -delete
done
rm -rf var/lib/dpkg var/lib/apt etc/apt etc/debian_version etc/ssl usr/lib/ssl
sed -i '/^www-data:/d; /^nogroup:/s/nogroup/nobody/' etc/passwd etc/shadow etc/group etc/gshadow
ln -sf bash usr/bin/sh
printf '%s\n' 'NAME="Rocky Linux"' 'ID="rocky"' 'ID_LIKE="rhel centos fedora"' 'VERSION_ID="9.6"' 'PRETTY_NAME="Rocky Linux 9.6 (Blue Onyx)"' \
  > usr/lib/os-release
