#!/bin/sh
# durably COMMAND…: runs a part of kubeadm init or join. kubeadm and the kubelet never sync, so a power cut leaves their newest files empty.
# uses: last-words.sh
: "${kept:?the copy of what the user had in /etc/kubernetes}" "${marker?}"
files() { find -H /etc/kubernetes /var/lib/kubelet/pki /var/lib/kubelet/*.yaml /var/lib/kubelet/*.env "$@" 2> /dev/null; }
# Fails for an error of the disk, but not for a file that has gone meanwhile.
save() { ! files \( -type f -o -type d \) -print0 | LC_ALL=C xargs -0r sync 2>&1 | grep -E 'Input/output|No space|quota exceeded' >&2; }

# They create missing files, but refuse empty ones, and a key without its certificate.
files -type f -empty | while read -r file; do
  for lost in "$file" "${file%.*}.key"; do [ ! -e "$kept/${lost#/etc/kubernetes/}" ] || continue 2; done
  # A kubelet that starts empties its files for a moment, and writes them only once.
  case ${file##*/} in kubelet.conf | kubelet-client-*) sleep 2 && [ -s "$file" ] && continue ;; esac
  case $file in
    */pki/*.crt | */pki/sa.pub)
      # The user may have added the key after the copy was made.
      key=${file%.*}.key
      [ ! -s "$key" ] || mv --backup=numbered -- "$key" "$key.unpaired"
      rm -f -- "$file"
      ;;
    */pki/*.key | */pki/kubelet-client-*.pem | */*admin.conf | */*kubelet.conf | */controller-manager.conf | */scheduler.conf) rm -f -- "$file" ;;
  esac
done

# Sync while it runs, too: etcd starts with these certificates before kubeadm ends.
# The kernel reports an error only to the first sync after it, so the loop ends between two of them, and its status counts.
{
  trap 'exit 0' TERM
  while kill -0 $$; do
    sleep 2 &
    wait $!
    trap 'ended=1' TERM
    save || exit 74
    trap 'exit 0' TERM
    [ -z "${ended-}" ] || exit 0
  done
} > /dev/null 2>&1 &
"$@"
code=$?
kill $! 2> /dev/null
wait $! 2> /dev/null
[ $? != 74 ] || { echo 'the files in /etc/kubernetes did not reach the disk, which is full or failing: df -h; dmesg' >&2 && exit 1; }
save || exit
if [ $code != 0 ]; then
  # kubeadm reports only that it has waited.
  journalctl -u kubelet --since -1min -o cat --no-pager 2> /dev/null | last_words | tail -n 1 | sed 's/^/the kubelet keeps crashing: /' >&2
  exit $code
fi
[ -z "$marker" ] || { touch "$marker" && sync "$marker"; }
