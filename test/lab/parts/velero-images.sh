#!/bin/bash
# velero-images.sh DIRECTORY: builds Velero and its plugin for S3 from their source: velero, server.tar and plugin.tar; and the S3 server versitygw.
set -euo pipefail
# shellcheck source=test/lab/parts/build-images.sh
. "$(dirname "$0")/build-images.sh"
version=v1.18.5 plugin=v1.14.3
mkdir -p "$1" && cd "$1"
[ ! -e complete ] || exit 0
export CGO_ENABLED=0
module=github.com/vmware-tanzu/velero
mkdir -p server/{etc,tmp,home/cnb} plugin/{bin,plugins} && chmod 1777 server/tmp && chown 1002:1000 server/home/cnb
printf 'root:x:0:0::/:/bin/false\ncnb:x:1002:1000::/home/cnb:/bin/false\n' > server/etc/passwd

source_of "$module@$version"
go get -C src k8s.io/cli-runtime@v0.33.13
go build -C src -mod=mod -trimpath -o ../server/ -ldflags "-s -w -X $module/pkg/buildinfo.Version=$version" ./cmd/velero{,-restore-helper,-helper}
cp server/velero .
image server "docker.io/velero/velero:$version" '{"User":"1002:1000"}'

source_of "$module-plugin-for-aws@$plugin"
go build -C src -trimpath -o ../plugin/plugins/ -ldflags '-s -w' ./velero-plugin-for-aws
go build -C src -trimpath -o ../plugin/bin/ ./hack/cp-plugin
image plugin "docker.io/velero/velero-plugin-for-aws:$plugin" \
  '{"User":"65532:65532","Entrypoint":["/bin/cp-plugin","/plugins/velero-plugin-for-aws","/target/velero-plugin-for-aws"]}'
rm -rf src
GOBIN=$PWD go install -trimpath github.com/versity/versitygw/cmd/versitygw@v1.12.0
touch complete
