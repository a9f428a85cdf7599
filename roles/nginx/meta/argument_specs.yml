---
argument_specs:
  main:
    short_description: Balance HTTP and TCP traffic with nginx
    options:
      nginx_frontends:
        type: list
        elements: dict
        description: Ports that clients connect to.
        options:
          name:
            type: str
            required: true
            description: Name of the frontend.
          mode:
            type: str
            required: true
            choices: [http, tcp]
            description: Whether HTTP requests or TCP connections are balanced.
          binds:
            type: list
            elements: str
            required: true
            description: Addresses to listen on, for example '*:80' or '10.0.0.1:80'.
          backend:
            type: str
            description: Name of the backend for all traffic that matches no entry of `hosts`.
          redirect_port:
            type: int
            description: If set, the frontend has no backend, and redirects clients to HTTPS on this port.
          hosts:
            type: list
            elements: dict
            description: Routes that choose a backend by host name and path. List the most specific names first.
            options:
              names:
                type: list
                elements: str
                required: true
                description: >-
                  Host names in lower case, or patterns such as *.example.com. In the last entry, an empty list matches all other
                  names.
              paths:
                type: list
                elements: dict
                required: true
                description: The backend for each path prefix, longest prefix first. In tcp mode, only / is allowed.
                options:
                  path:
                    type: str
                    required: true
                    description: Path prefix. It matches this path and all paths below it.
                  whole_segments:
                    type: bool
                    description: If false, the prefix also matches longer names, as /api does /apis. True if omitted.
                  backend:
                    type: str
                    required: true
                    description: Name of the backend.
              certificate:
                type: str
                description: Directory of the certificate for this entry's host names, if it differs from the frontend's certificate.
          limit:
            type: dict
            description: Maximum rate of requests from one client address. Further requests get status 429.
            options:
              requests:
                type: int
                required: true
                description: Number of requests that are allowed per period.
              period_ms:
                type: int
                required: true
                description: Length of the period in milliseconds.
          forwarded_headers:
            type: bool
            description: Whether X-Forwarded-For and X-Forwarded-Proto are set. True if omitted.
          accept_proxy:
            type: bool
            description: Whether each connection must begin with the PROXY protocol.
          config:
            type: str
            description: Additional lines for the server blocks.
          acme_account:
            type: str
            description: Name of the secret with the key of the ACME account.
          acme:
            type: bool
            description: Whether the frontend answers challenges of an ACME service (HTTP-01).
          tls:
            type: dict
            description: TLS settings. Without them, the frontend does not use TLS.
            options:
              certificate:
                type: str
                required: true
                description: Directory with the certificate that the role `certificates` creates.
              certificates:
                type: list
                elements: str
                description: Directories of additional certificates. nginx selects one by the host name that the client requests.
              minimum:
                type: str
                required: true
                choices: ['1.2', '1.3']
                description: Minimum version of TLS.
              hsts:
                type: bool
                required: true
                description: Whether to tell browsers to always use TLS for this site (HSTS, RFC 6797).
      nginx_backends:
        type: list
        elements: dict
        description: Pools of servers, and how traffic is distributed in each pool.
        options:
          name:
            type: str
            required: true
            description: Name of the backend.
          mode:
            type: str
            required: true
            choices: [http, tcp]
            description: Whether HTTP requests or TCP connections are balanced.
          protocol:
            type: str
            choices: [grpc]
            description: Protocol of the servers, if it is not HTTP/1.1.
          tls:
            type: dict
            description: TLS settings for connections to the servers. If omitted, these connections do not use TLS.
            options:
              name:
                type: str
                required: true
                description: Name that the servers' certificates must have. It is also sent as SNI. Empty if there is none.
              verify:
                type: bool
                required: true
                description: Whether the servers' certificates are verified.
              ca_file:
                type: str
                description: File on the node with the CA certificates, if `authority` is empty. By default, those of the system.
              authority:
                type: str
                required: true
                description: Path of the CA certificate on the control machine. If empty, the system's CAs are used.
          balance:
            type: str
            required: true
            choices: [roundrobin, leastconn, source]
            description: Balancing algorithm.
          check:
            type: dict
            required: true
            description: >-
              Health check of the servers. nginx has no active health checks and only observes client requests, so it ignores
              the fields path, host and expect.
            options:
              type:
                type: str
                required: true
                choices: [http, tcp, none]
                description: Whether a check requests a page, only connects, or is omitted.
              path:
                type: str
                description: Path of an HTTP check.
              host:
                type: str
                description: Host header of an HTTP check. The default is the name of the backend.
              expect:
                type: int
                description: HTTP status of a healthy server.
              interval_ms:
                type: int
                description: Milliseconds between checks.
              fast_interval_ms:
                type: int
                description: Milliseconds between checks while a server is going down or coming up.
              timeout_ms:
                type: int
                description: Timeout of a check in milliseconds.
              fall:
                type: int
                description: Number of failed checks after which a server is considered down.
              rise:
                type: int
                description: Number of successful checks after which a server is considered up again.
          sticky:
            type: str
            required: true
            choices: [none, cookie, source]
            description: How the requests of a client are kept on the same server (by a cookie, or by source address).
          cookie:
            type: str
            description: Name of the cookie, if sticky is cookie.
          retries:
            type: int
            required: true
            description: How many times a failed connection or a failed safe request (GET, HEAD, OPTIONS) is retried.
          retry_timeouts:
            type: bool
            description: Whether a safe request is also retried when timeout_server_ms expires. The default is true.
          timeout_connect_ms:
            type: int
            required: true
            description: Timeout for connecting to a server, in milliseconds.
          timeout_server_ms:
            type: int
            required: true
            description: Time limit in milliseconds for a server to begin its response.
          timeout_stream_ms:
            type: int
            description: Idle timeout in milliseconds for WebSockets, event streams, gRPC calls and TCP connections.
          send_proxy:
            type: str
            choices: [v1]
            description: Version of the PROXY protocol for connections to the servers.
          error_page:
            type: str
            description: Path of an HTML page on the control machine. Clients get this page while no server is up.
          config:
            type: str
            description: Additional lines for the location blocks that use this backend.
          servers:
            type: list
            elements: dict
            required: true
            description: The servers of the backend.
            options:
              name:
                type: str
                required: true
                description: Name of the server.
              tls_port:
                type: int
                description: Port that is used instead of `port`, for a server that speaks TLS on another one.
              address:
                type: str
                required: true
                description: Address or name of the server.
              port:
                type: int
                required: true
                description: Port of the server.
              weight:
                type: int
                description: Share of the traffic, relative to the other servers. The default is 1.
              backup:
                type: bool
                description: Whether the server gets traffic only while all others are down.
              options:
                type: str
                description: Additional parameters for the server's line in the upstream block.
      nginx_stats:
        type: dict
        description: Statistics of the load balancer.
        options:
          tls:
            type: dict
            description: Where the statistics are served over HTTPS. Other machines are then redirected there.
            options:
              port: {type: int, required: true, description: Port to listen on.}
              certificate: {type: str, required: true, description: Directory with the certificate.}
          address:
            type: str
            required: true
            description: Address to listen on, in addition to the loopback address.
          port:
            type: int
            required: true
            description: Port to listen on.
          allow:
            type: list
            elements: str
            required: true
            description: Networks that can read the statistics. The page /healthz is open to all clients, whatever this list says.
      nginx_maxconn:
        type: int
        description: Maximum number of concurrent connections of a worker process.
      nginx_client_timeout_ms:
        type: int
        description: Idle timeout for clients in milliseconds.
      nginx_extra_config:
        type: str
        description: Additional lines for the http block of nginx.conf.
