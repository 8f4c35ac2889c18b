#!/bin/sh
# apiserver_ready ADDRESS: whether the apiserver on this host serves.
apiserver_ready() {
  # A cluster may refuse anonymous clients.
  pem=/var/lib/kubelet/pki/kubelet-client-current.pem
  [ -r $pem ] || pem=
  case $(curl -sk --noproxy '*' ${pem:+--cert $pem --key $pem} -o /dev/null --max-time 3 -w '%{http_code}' "https://$1:6443/readyz") in
    2?? | 401) ;;
    *) return 1 ;;
  esac
}
