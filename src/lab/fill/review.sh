#!/bin/sh
# Answers one AdmissionReview, by HTTP on standard input and output. Denies objects with the label example.com/forbidden.
length=0
while read -r name value && [ "${#name}" -gt 1 ]; do
  case $name in [Cc]ontent-[Ll]ength:) length=${value%?} ;; esac
done
review=$(head -c "$length")
uid=${review#*\"uid\":\"}
case $review in
  *'"example.com/forbidden"'*) verdict='false,"status":{"message":"this Secret is forbidden"}' ;;
  *) verdict=true ;;
esac
answer='{"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","response":{"uid":"'${uid%%\"*}'","allowed":'$verdict'}}'
printf 'HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: %s\r\nConnection: close\r\n\r\n%s' "${#answer}" "$answer"
