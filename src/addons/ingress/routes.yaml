http:
  middlewares:
    # The pods of a dead node stay in their Services for 12 s or more. Only a request that has not been sent is repeated.
    retry: { retry: { attempts: 50, initialInterval: 25ms } }
    # Traefik serves every IngressClass with its controller's name, and its flag against that also drops Ingresses without a class. So it asks
    # itself for the API, and is redirected to the apiserver with a selector for its own class. Its first requests come before these routes, and are repeated.
    own-class:
      redirectRegex:
        regex: '^http://[^/]+(/apis/networking.k8s.io/v1/ingressclasses)\??(.*)'
        replacement: 'https://{{ env "KUBERNETES_SERVICE_HOST" }}:{{ env "KUBERNETES_SERVICE_PORT" }}${1}?fieldSelector=metadata.name%3Dtraefik&${2}'
    apiserver:
      redirectRegex:
        { regex: "^.+?://[^/]+(.*)", replacement: 'https://{{ env "KUBERNETES_SERVICE_HOST" }}:{{ env "KUBERNETES_SERVICE_PORT" }}${1}' }
  routers:
    kubernetes: { entryPoints: [kubernetes], rule: PathPrefix(`/`), service: noop@internal }
