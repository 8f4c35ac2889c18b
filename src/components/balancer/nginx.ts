/** nginx's configuration: TCP to the apiservers. It has no health checks and learns from failed connections only. */

import { distributionPrograms } from '../tools/installed-tools.ts';
import type { BalancerInput } from './haproxy.ts';

/** Answers while nginx runs, whatever the apiservers do. */
export const nginxSocket = '/run/trivet-balancer/alive.sock';

export function nginxConfig({ listenAddress, listenPort, backends, programs: { nginx } = distributionPrograms }: BalancerInput): string {
  const servers = backends.map(({ address, port }) => `        server ${address}:${port} max_fails=1 fail_timeout=1s;\n`).join('');
  return `# Written by trivet: changes are overwritten by the next trivet up.
load_module ${nginx.modules}/ngx_stream_module.so;
user ${nginx.user};
worker_processes 2;
# After a reload the old workers keep their sessions for a while.
worker_shutdown_timeout 10m;
error_log stderr warn;
pid /run/trivet-balancer/nginx.pid;

events {
    # Two for each client, in each worker: within the unit's LimitNOFILE, even where only 20000 are allowed.
    worker_connections 8000;
}

stream {
    upstream apiservers {
        # Shared between the workers.
        zone apiservers 64k;
        # After one failed connection, avoid this apiserver for a second.
${servers}    }

    server {
        listen ${listenAddress}:${listenPort} so_keepalive=30s:10s:3;
        proxy_pass apiservers;
        # A host without power does not answer: try the next after 250 ms.
        proxy_connect_timeout 250ms;
        proxy_next_upstream on;
        proxy_next_upstream_timeout 3s;
        # Watches may be idle for hours.
        proxy_timeout 24h;
        proxy_socket_keepalive on;
    }

    # For this host's VIP watcher. Checked through the apiservers instead, a frozen one would move the VIP back and forth.
    server {
        listen unix:${nginxSocket};
        # Waits for the request: an earlier answer would break the client's pipe.
        ssl_preread on;
        return "HTTP/1.1 200 OK\\r\\nContent-Length: 0\\r\\nConnection: close\\r\\n\\r\\n";
    }
}
`;
}
