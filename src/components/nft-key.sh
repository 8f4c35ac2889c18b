#!/bin/sh
# nft_key EXPRESSION TYPE: prints how a set declares its key. From 1.1.2 on, nft stores a `type` in a form that crashes every older nft that
# reads it, such as kube-proxy's. Before 0.9.4, there is no `typeof`.
nft_key() {
  case $(nft --version 2> /dev/null) in
    *' v0.'*) echo "type $2" ;;
    *) echo "typeof $1" ;;
  esac
}
