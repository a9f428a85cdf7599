---
# A `server` is a time source for the cluster, even if its upstream servers do not respond. A `client` uses the cluster's servers.
ntp_role: client
# Only for a server: the address from which it replies, even if the node also has virtual IPs. Empty for any address.
ntp_address: ""
# A client lists the cluster's servers in ntp_servers. A server lists the other servers in ntp_peers. Both have the form
# [{name: t1, address: 10.0.0.11}].
ntp_servers: []
ntp_peers: []
# Only for a server: its upstream time sources, as addresses or names of pools.
ntp_upstream: []
# Only for a server without ntp_upstream: whether it keeps the sources that the machine had, or gets those of its distribution.
ntp_own_sources: true
# Only for a server: the networks whose clients it serves.
ntp_allow: []
# Shortest and longest polling interval within the cluster, as powers of 2 in seconds.
ntp_minpoll: 0
ntp_maxpoll: 5
