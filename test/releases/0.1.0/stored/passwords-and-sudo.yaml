# yaml-language-server: $schema=../schema/cluster.v1alpha1.json
# Log in as a user who becomes root by sudo. Passwords are named, never written here:
#   {env: VARIABLE}, {file: PATH} (its first line) or {prompt: true}
apiVersion: trivet.dev/v1alpha1
kind: Cluster
metadata:
  name: passwords
spec:
  kubernetes:
    version: v1.34.4
  ssh:
    user: operator
    port: 2222
    # Used for sshd and for sudo.
    password: { env: TRIVET_SSH_PASSWORD }
  controlPlaneEndpoint:
    address: 192.0.2.100
  hosts:
    - { name: m1, address: 192.0.2.11, roles: [master] }
    - { name: m2, address: 192.0.2.12, roles: [master] }
    - name: m3
      address: 192.0.2.13
      roles: [master]
      # This machine differs in one setting; the others hold here too.
      ssh:
        password: { file: ~/.config/trivet/m3-password }
    - name: w1
      # Reached from here by one address, by the other machines by another.
      address: 198.51.100.21
      internalAddress: 192.0.2.21
      roles: [worker]
      ssh: { user: root, port: 22, keyFile: ~/.ssh/id_ed25519 }
