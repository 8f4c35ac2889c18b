# Headlamp has no rights of its own: each user logs in with a token.
apiVersion: v1
kind: Service
metadata: { name: headlamp }
spec: { selector: { app: headlamp }, ports: [{ name: http, port: 80, targetPort: 4466 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: headlamp }
spec:
  selector: { matchLabels: &labels { app: headlamp } }
  template:
    metadata: { labels: *labels }
    spec:
      nodeSelector: { kubernetes.io/os: linux }
      tolerations: [{ key: node-role.kubernetes.io/control-plane, operator: Exists }]
      securityContext: { runAsNonRoot: true, runAsUser: 100, runAsGroup: 101, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: headlamp
          image: <<image>>
          args: [-in-cluster, -plugins-dir=/headlamp/plugins]
          readinessProbe: { httpGet: { port: 4466 }, periodSeconds: 3, timeoutSeconds: 3 }
          resources: { requests: { cpu: 10m, memory: 64Mi } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
