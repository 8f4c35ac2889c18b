/** A line for units that talk to the cluster only: systemd passes the proxies of its DefaultEnvironment to every service. */
export const withoutProxies = 'UnsetEnvironment=HTTP_PROXY HTTPS_PROXY http_proxy https_proxy';
