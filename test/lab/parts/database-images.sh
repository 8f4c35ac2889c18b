#!/bin/bash
# database-images.sh DIRECTORY: builds CloudNativePG from its source, and an image of Debian's PostgreSQL: operator.tar, postgresql.tar and cnpg.yaml.
set -euo pipefail
# shellcheck source=test/lab/parts/build-images.sh
. "$(dirname "$0")/build-images.sh"
version=1.30.2
mkdir -p "$1" && cd "$1"
[ ! -e complete ] || exit 0
compgen -G '/usr/lib/postgresql/*/bin/postgres' > /dev/null || apt-get install -y --no-install-recommends postgresql
pg=$(printf '%s\n' /usr/lib/postgresql/* | tail -n 1)

module=github.com/cloudnative-pg/cloudnative-pg
rm -rf operator postgresql
source_of "$module@v$version"
mkdir -p operator/operator && ln -s operator/manager_amd64 operator/manager
(cd src && CGO_ENABLED=0 go build -trimpath -o ../operator/operator/manager_amd64 -ldflags "-s -w -X $module/pkg/versions.buildVersion=$version" ./cmd/manager)
sed 's/imagePullPolicy: Always/imagePullPolicy: IfNotPresent/' "src/releases/cnpg-$version.yaml" > cnpg.yaml

image operator "ghcr.io/cloudnative-pg/cloudnative-pg:$version" '{"User":"65532:65532","Entrypoint":["/manager"]}'

mkdir -p postgresql/{etc,tmp,usr/{bin,lib,lib64},var/lib/postgresql} && chmod 1777 postgresql/tmp
for folder in bin lib lib64; do ln -s usr/$folder postgresql/$folder; done
programs=(/usr/bin/{sh,bash,sleep,date,cat})
mapfile -t libraries < <(ldd "$pg"/bin/* "$pg"/lib/{libpqwalreceiver,plpgsql,dict_snowball}.so "${programs[@]}" 2> /dev/null |
  grep -oP '\s\K/\S+' | sed 's|^/lib|/usr/lib|' | sort -u)
tar -chf - --exclude bitcode --exclude 'llvmjit*' "$pg" "/usr/share/postgresql/${pg##*/}" /usr/share/zoneinfo /usr/lib/locale/C.utf8 \
  "${programs[@]}" "${libraries[@]}" 2> /dev/null | tar -C postgresql -xf -
printf 'root:x:0:0::/:/bin/sh\npostgres:x:26:26::/var/lib/postgresql:/bin/sh\n' > postgresql/etc/passwd
printf 'root:x:0:\npostgres:x:26:\n' > postgresql/etc/group
reference=trivet.dev/postgresql:$("$pg/bin/postgres" --version | cut -d ' ' -f 3)
image postgresql "$reference" "{\"User\":\"26\",\"Env\":[\"PATH=$pg/bin:/usr/bin\"]}"
rm -rf src
echo "$reference" > complete
