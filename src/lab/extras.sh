#!/bin/sh
# Sets up programs on a practice host as their administrators or cloud images do. Their packages are installed.
# usage: extras.sh ADDRESS/PREFIX GATEWAY NAME…
set -eu
address=$1 gateway=$2
shift 2

# The gateway is also the name server of the lab.
set_up() {
  case $1 in
    networkd)
      printf '[Match]\nName=eth0\n\n[Network]\nAddress=%s\nGateway=%s\n' "$address" "$gateway" > /etc/systemd/network/10-eth0.network
      systemctl unmask systemd-networkd
      systemctl enable --now systemd-networkd
      ;;
    network-manager)
      # By default, it leaves the virtual interface of a container alone.
      printf '[device-lab]\nmatch-device=interface-name:eth0\nmanaged=1\n' > /etc/NetworkManager/conf.d/10-lab.conf
      systemctl restart NetworkManager
      nmcli connection show lab || nmcli connection add type ethernet con-name lab ifname eth0 \
        ipv4.method manual ipv4.addresses "$address" ipv4.gateway "$gateway" ipv4.dns "$gateway" ipv6.method link-local
      nmcli connection up lab
      ;;
    cloud-init)
      seed=/var/lib/cloud/seed/nocloud
      mkdir -p $seed
      printf 'instance-id: lab\nlocal-hostname: %s\n' "$(hostname)" > $seed/meta-data
      echo '#cloud-config' > $seed/user-data
      # The lab's own keys and addresses stay.
      cat > /etc/cloud/cloud.cfg.d/90-lab.cfg << END
datasource_list: [NoCloud, None]
manage_etc_hosts: true
network: {config: disabled}
ssh_deletekeys: false
ssh_genkeytypes: [ed25519]
disable_root: false
END
      cloud-init init --local
      cloud-init init
      ;;
    resolved)
      mkdir -p /etc/systemd/resolved.conf.d
      printf '[Resolve]\nDNS=%s\n' "$gateway" > /etc/systemd/resolved.conf.d/10-lab.conf
      systemctl unmask systemd-resolved
      systemctl enable --now systemd-resolved
      ln -sf /run/systemd/resolve/stub-resolv.conf /etc/resolv.conf
      ;;
    dnsmasq)
      printf 'no-resolv\nserver=%s\n' "$gateway" > /etc/dnsmasq.d/lab.conf
      systemctl restart dnsmasq
      [ ! -d /etc/NetworkManager ] || { printf '[main]\ndns=none\n' > /etc/NetworkManager/conf.d/20-dnsmasq.conf && nmcli general reload; }
      echo nameserver 127.0.0.1 > /etc/resolv.conf
      ;;
    docker)
      # It closes the FORWARD chain only if it is the one that turns forwarding on. A namespace may inherit that from this computer.
      echo 0 > /proc/sys/net/ipv4/ip_forward
      systemctl restart docker
      ;;
    ufw)
      ufw allow 22/tcp
      ufw --force enable
      ;;
    firewalld) systemctl start firewalld ;;
    unattended-upgrades) start_upgrade ;;
  esac
}

# The lab reaches no mirror, so the update is a package of its own, which takes a minute to install.
start_upgrade() {
  mkdir -p /srv/updates/package/DEBIAN
  cd /srv/updates
  for version in 1 2; do
    printf 'Package: slow-update\nVersion: %s\nArchitecture: all\nMaintainer: trivet lab\nDescription: keeps dpkg busy\n' $version > package/DEBIAN/control
    printf '#!/bin/sh\n[ -z "$2" ] || sleep 60\n' > package/DEBIAN/postinst
    chmod 755 package/DEBIAN/postinst
    dpkg-deb --build package $version.deb
  done
  dpkg --install 1.deb
  { cat package/DEBIAN/control && printf 'Filename: ./2.deb\nSize: %s\nSHA256: %.64s\n' "$(wc -c < 2.deb)" "$(sha256sum 2.deb)"; } > Packages
  printf 'Origin: lab\nDate: %s\nSHA256:\n %.64s %s Packages\n' "$(date -Ru)" "$(sha256sum Packages)" "$(wc -c < Packages)" > Release
  echo 'deb [trusted=yes] copy:/srv/updates ./' > /etc/apt/sources.list
  echo 'Unattended-Upgrade::Origins-Pattern { "origin=lab"; };' > /etc/apt/apt.conf.d/60lab
  apt-get update
  systemd-run --collect --unit=lab-upgrade unattended-upgrade
}

mkdir -p /var/lib/lab-extras
# Programs that are still starting would undo some of it. A unit that has failed is no reason to stop.
timeout 120 systemctl is-system-running --wait < /dev/null || true
for name in "$@"; do
  [ ! -e "/var/lib/lab-extras/$name" ] || continue
  # This script arrives on standard input.
  set_up "$name" < /dev/null
  touch "/var/lib/lab-extras/$name"
done
