#!/bin/sh
# apiserver_ready ADDRESS: whether the apiserver on this host serves. While a stand-in shares its port, $connections says how many must succeed.
apiserver_ready() {
  [ -z "${connections-}" ] || ss -Htlnp 'sport = :6443' | grep -qF '"kube-apiserver"' || return
  # A cluster may refuse anonymous clients.
  pem=/var/lib/kubelet/pki/kubelet-client-current.pem
  [ -r $pem ] || pem=
  asked=0
  while [ $asked -lt "${connections:-1}" ]; do
    case $(curl -sk --noproxy '*' ${pem:+--cert $pem --key $pem} -o /dev/null --max-time 3 -w '%{http_code}' "https://$1:6443/readyz") in
      2?? | 401) asked=$((asked + 1)) ;;
      *) return 1 ;;
    esac
  done
}
