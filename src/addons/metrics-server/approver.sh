#!/bin/sh
# Approves a kubelet's request for a serving certificate if it comes from a node in the file "nodes", and has only names of that node.
# Other requests stay pending. With USER REQUEST as arguments: only tells whether that one matches.
set -u

matches() {
  allowed=$(user=$1 awk '"system:node:" $1 == ENVIRON["user"] { print $2 }' nodes)
  pem=$(printf %s "$2" | base64 -d)
  # Of several blocks, openssl and the signer might read different ones.
  [ -n "$allowed" ] && [ "$(printf '%s\n' "$pem" | grep -c BEGIN)" = 1 ] || return 1
  case $(printf '%s\n' "$pem" | openssl req -config /dev/null -noout -subject -nameopt RFC2253) in
    "subject=CN=$1,O=system:nodes" | "subject=O=system:nodes,CN=$1") ;;
    *) return 1 ;;
  esac
  names=$(printf '%s\n' "$pem" | openssl req -config /dev/null | openssl asn1parse | grep -aA 1 'Subject Alternative Name')
  [ "$(printf '%s\n' "$names" | wc -l)" = 2 ] && printf '%s\n' "$names" | tail -n 1 | grep -qiE "\[HEX DUMP\]:30(81)?..($allowed)+\$"
}
if [ $# -gt 0 ]; then
  matches "$@"
  exit
fi

signer=spec.signerName=kubernetes.io/kubelet-serving
# Whoever asks chooses the name of a request, so it is escaped.
pending='{{range .items}}{{if not .status.conditions}}{{urlquery .metadata.name}} {{.spec.request}} {{printf "%q" .spec.username}}{{"\n"}}{{end}}{{end}}'
approve_pending() {
  admin_kubectl get csr --field-selector "$signer" -o "go-template=$pending" | sed -n 's/^\([a-z0-9][a-z0-9.-]* [^ ]*\) "\([a-z0-9:.-]*\)"$/\1 \2/p' |
    while read -r name request user; do
      refused=$HOME/$(printf %s "$user $request" | sha256sum | cut -c 1-32)
      [ ! -e "$refused" ] || continue
      if matches "$user" "$request"; then
        admin_kubectl certificate approve "$name"
      else
        echo "$name of $user is not approved: it does not match a host of the cluster file" && : > "$refused"
      fi
    done
}

# A watch begins with the requests that exist. Once grep has found one, curl ends at the next change, such as the approval.
while sleep 2; do
  server=$(sed -n 's/^ *server: //p' /etc/kubernetes/admin.conf 2> /dev/null) || continue
  api_curl -N --max-time 65 "$server/apis/certificates.k8s.io/v1/certificatesigningrequests?fieldSelector=$signer&watch=1&timeoutSeconds=60" |
    if grep -qF '"status":{}'; then exec < /dev/null && approve_pending; fi
done
