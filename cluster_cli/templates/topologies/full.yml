# This file shows every section and field. Unchanged, it creates a working lab of seven nodes on this machine.
# Settings that need something else (real machines, your software, external servers) are commented out.
# For existing machines, set `provider: existing`, your subnet, and an address for each node.
name: {name} # lower-case letters, digits and "-"; also the domain of the nodes: {name}.internal
# extends: ../design.yml # a shared topology, from which this one inherits all that it does not set
provider: podman # or `docker`; use `existing` for machines that you already have; see also `libvirt` below

network:
  subnet: "{net}.0/24" # derived from the cluster's name; required for existing machines
  # ipv6_subnet: 2001:db8::/64 # the IPv6 subnet in which clients reach the load balancers; not for labs
  # trusted: true # nobody else can read or send packets here, so DRBD and iSCSI need no IPsec; default: false
  # gateway: 10.0.0.1 # the router of virtual machines that `cluster` creates; default: the subnet's first address
  # nameservers: [10.0.0.2] # their DNS servers; default: the gateway

# Additional networks, each for one purpose. Without them, all traffic uses `network`.
# networks:
#   management: {subnet: 10.0.1.0/24} # for SSH, Ansible and the statistics pages
#   service: {subnet: 10.0.2.0/24} # for clients: frontends and virtual IPs are only on this network
#   compute: {subnet: 10.0.4.0/24} # for MPI
#   storage: # for DRBD
#     subnet: 10.0.3.0/24
#     trusted: true # such as a cable between two nodes
#     nodes: [db1, db2] # default: in a lab all nodes, otherwise the nodes with an address in this subnet

# How existing machines are reached. A node can override each of these settings under its own `ssh`.
# ssh:
#   user: admin # the login user, who must be able to become root with sudo
#   port: 22
#   key: ~/.ssh/id_ed25519 # private key file; default: your SSH agent and default keys
#   jump: ops@bastion.example.com # SSH jump host, as host, user@host or user@host:port; two in a row: outer,inner
#   jump_key: ~/.ssh/bastion.pem # private key file for the jump hosts; default: the keys that ssh uses for them
#   sudo: true # false when the user is root

# runners: # only for existing machines: they carry out the commands near the nodes, and need ssh.key
#   run1: {address: 10.0.0.5, port: 27199}

lab: # only for podman and docker
  release: trixie # Debian 13; default: bookworm, which is Debian 12
  # image: registry.example.com/debian:13 # a base image to use instead of `release`; default: built from packages
  # closed: true # the nodes have no route out, and so need `system.bundle`
  # distance: {round_trip: 20ms, loss: 0.5} # simulated delay and packet loss (in percent) between sites
# A lab node can use a different Debian release, if it needs software from that release. For example:
# nodes: {db1: {release: sid}}
# A lab node can be a virtual machine with its own kernel, and can then have extra disks. For example:
# nodes: {db1: {kernel: own, memory: 2g, cpus: 2, disks: {data: {size: 4g}}}}
# A directory of any node can have its own disk. The services whose data lies there do not start without it. For example:
# nodes: {db1: {mounts: {/var/lib/mysql: {disk: /dev/disk/by-id/wwn-0x62, type: xfs, options: noatime, units: [report]}}}}
# To mount a file system that exists, add its UUID, as in {uuid: 0f6c1d52-7c1e-4b7a-9a43-5d0e8f2b6c11}.

# The providers that create virtual machines. Only the section that `provider` names is used.
# libvirt:
#   uri: qemu:///system
#   pool: default # holds the cloud image and the disks
#   network: default # or a bridge of the host, as in `bridge: br0`
# vsphere:
#   server: vcenter.example.com
#   port: 443
#   authority: vcenter-ca.pem # default: the CAs that this machine trusts
#   user: cluster@vsphere.local
#   password: vsphere_password # the name of a secret
#   datacenter: main
#   cluster: production
#   datastore: ssd1
#   network: servers # a port group
#   folder: shop
#   anti_affinity: true # keeps the redundant nodes of a service on different hosts
# opentofu:
#   module: machines # the directory of your module
#   program: tofu # or terraform
#   variables: {zone: west}
#   secret_variables: {token: cloud_token} # the variable `token` gets the value of the secret `cloud_token`
#   chooses_addresses: false # if true, `cluster up` writes the module's addresses into this file

nodes:
  lb1:
    site: rack-a # the node's location, for example a rack, a room or a datacenter
    # address: 10.0.0.11 # required for existing machines; assigned automatically in a lab
  lb2:
    site: rack-b
    # ssh:
    #   port: 2222 # if this node's SSH server listens on a different port
    #   host: 198.51.100.60:2201 # where SSH connects, if the node is behind NAT
    #   host_key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEexample # default: trust the key seen at first contact
  web1:
    weight: 2 # the node's relative share of the traffic, 0 to 256
    # drained: true # the node gets no new requests; `cluster node drain web1` sets this
  web2: {}
  db1:
    site: rack-a
    # release: sid # Debian release of this node; default: as in `lab` or `system`
    # ipv6_address: 2001:db8::41
    # addresses: {management: 10.0.1.41, storage: 10.0.3.41, compute: 10.0.4.41} # in the additional networks; automatic in a lab
    # take_over: true # lets `cluster` take over interfaces from ifupdown, NetworkManager or netplan
    # interfaces: # only for an existing machine; interfaces that are not listed stay as they are
    #   bond0: {bond: [eno1, eno2], mode: 802.3ad, network: cluster} # has the node's address in the cluster network
    #   bond0.20: {vlan: 20, link: bond0, network: storage, mtu: 9000}
    #   eno3: {network: management, addresses: [192.0.2.41/28]} # with an additional address
    #   eno4: {dhcp: true}
    # routes:
    #   - {to: 172.16.0.0/12, via: 10.0.0.1}
  db2: {}
  db3: {}
  # web[3:40]: {address: 10.0.0.23} # a range of nodes, with consecutive addresses that start at this address

# node_defaults: # settings for every node that does not set them itself
#   site: rack-a
#   machine: {cpus: 2, memory: 2g, disk: 20g, image: debian-13.qcow2} # for virtual machines

system:
  # release: trixie # Debian release of existing machines; default: any
  timezone: Etc/UTC
  locale: C.UTF-8
  packages: [tcpdump] # installed on every node, in addition to the packages that the roles need
  sysctl:
    net.core.somaxconn: 4096
  # admin_keys: # public keys that may log in as the admin user
  #   - ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEexample you@laptop
  # bundle: software.tar # install only from this file, which `cluster bundle` writes
  # repositories: # additional package repositories; `signed_by` is a key file, relative to this file
  #   mysql:
  #     uri: https://packages.example.com/debian
  #     suite: bookworm
  #     components: [main] # default: main
  #     signed_by: keys/mysql.asc
  #     nodes: [db1, db2, db3] # default: all
  #     pin: {packages: [mysql-*], priority: 990} # only these packages are installed from this repository

time:
  servers: [lb1, lb2] # nodes that serve time to the others
  # upstream: [ntp1.example.com, ntp2.example.com] # external time servers; default: the sources that these machines had

load_balancers:
  edge:
    engine: haproxy # or `nginx`, which has no active health checks, or `lvs`, the kernel's balancer
    nodes: [lb1, lb2]
    virtual_ips: # each node holds one address, and takes over the other address if the other node fails
      - address: "{net}.100"
        prefer: lb1 # the node that holds this address while all nodes are healthy
        router_id: 100 # virtual router ID (VRID), unique in the network; default: the last octet
        # gateway: "{net}.110" # only for lvs: servers behind NAT reply through it; default: the virtual IP
        # config: | # your own lines for this address's block in keepalived.conf
        #   track_interface {
        #     eth1
        #   }
      - {address: "{net}.101", prefer: lb2}
      # - {address: 198.51.100.7, prefix: 28, interface: eth1} # an address outside the networks above
    vrrp:
      advert_interval: 100ms # a node's failure is detected after a little more than three of these intervals
      mode: unicast # or `multicast`
      preempt: true # the preferred node takes its address back when it returns
      # interface: eth0 # default: the interface that has the node's address
      # config: | # your own additional blocks for keepalived.conf
      #   virtual_server 10.0.0.100 53 {
      #     ...
      #   }
      # notify: /usr/local/sbin/move-address # your program that moves addresses through a cloud's API
    frontends:
      web: {bind: 80, redirect: secure} # redirects clients to the frontend `secure`; or use `backend: web`
      secure:
        bind: 443
        backend: web
        tls: # with `tls: {}`, the cluster's CA issues the certificate
          names: ["www.{name}.internal"] # the load balancers' own names and virtual IPs are always included
          minimum: "1.2" # the oldest accepted version of TLS; 1.3 excludes clients from before 2018
          # acme: true # get the certificate from the ACME service under `certificates`
          # certificate: www.pem # your own certificate with its chain, relative to this file
          # key: www.key # its key, plain or encrypted with ansible-vault
          # certificates: # additional certificates, chosen by the name that the client asks for (SNI)
          #   - {names: ["*.example.org"]}
        # routes: # the route with the most specific host and path applies
        #   - {hosts: [api.example.com, "*.api.example.com"], backend: api}
        #   - {paths: [/api], backend: api}
        #   - {paths: [/v2], whole_segments: false, backend: api} # also matches /v2.php
        # forwarded_headers: false # do not set X-Forwarded-For and X-Forwarded-Proto
        # limit: 100/10s # the rate limit for each client; further requests get status 429
        # config: | # your own lines for this frontend
        #   http-request deny if { path_beg /internal }
      # queue:
      #   bind: 5672
      #   address: 10.0.0.101 # on this virtual IP only
      #   mode: tcp # `tcp` forwards connections; `http` forwards requests
      #   accept_proxy: true # expect the PROXY protocol from other proxies in front of this one
      #   backend: queue
    backends:
      web:
        nodes: [web1, web2]
        port: 80
        mode: http
        balance: roundrobin # or `leastconn` (the least busy server), or `source` (by the client's address)
        # follow_load: {min_percent: 5} # a busy server gets fewer requests
        check:
          type: http # or `tcp` (only connect), or `none` (servers always count as healthy)
          port: 80 # default: the port of the backend
          path: /healthz
          host: "www.{name}.internal" # Host header
          expect: 200 # the HTTP status that a healthy server returns
          interval: 1s
          timeout: 500ms
          fall: 2 # number of failed checks after which a server counts as down
          rise: 2 # number of successful checks after which it counts as up again
        sticky: cookie # a cookie keeps a client on its server; or `source` (by the client's address), or `none`
        retries: 3
        retry_timeouts: false # whether a GET that exceeds `server_timeout` is retried on another server
        connect_timeout: 500ms
        server_timeout: 1m # how long to wait until a server's response begins
        stream_timeout: 1h # how long WebSockets, event streams and connections in mode tcp may be idle
        # error_page: pages/503.html # the page that clients get while no server is up
      # api: # an application that runs on nodes and on external servers
      #   port: 3000
      #   protocol: grpc # or `h2` for HTTP/2; default: `http/1.1`
      #   servers:
      #     blue: {node: web1, weight: 2}
      #     green: {node: web1, port: 3001, options: maxconn 100}
      #     old: {address: 192.0.2.10} # not in this topology
      #   backup: [old] # servers that are used only while all other servers are down
      #   tls: {name: app.example.com, verify: true, authority: ca.pem} # default: no TLS to the servers
      #   send_proxy: v2 # tell the servers the client's address, with the PROXY protocol
      # queue: # your own software
      #   nodes: [db1, db2]
      #   port: 5672
      #   mode: tcp
      #   balance: source
      #   one_at_a_time: true # one server gets all connections while it is up; only for haproxy in mode tcp
      # names: # only for lvs
      #   nodes: [web1, web2]
      #   port: 53
      #   mode: udp
      #   forwarding: direct # or `nat`, or `tunnel`
      #   scheduler: mh # one of the kernel's schedulers, instead of `balance`
      #   sticky: source
      #   sticky_timeout: 5m
    # drain_timeout: 30s # only for lvs: how long to wait for the connections of a server that is drained or removed
    stats: # the load balancer's statistics page and metrics, on each node's own address
      port: 8404 # the health pages
      tls_port: 18404 # the statistics
      # allow: [10.0.0.0/24, 10.8.0.0/16] # networks that may read them, besides the operators; default: the nodes
    max_connections: 4000 # per node
    client_timeout: 30s
    # config: | # your own sections of haproxy.cfg
    #   userlist people

web:
  www:
    nodes: [web1, web2]
    engine: nginx # or `apache`
    port: 80
    # tls_port: 20080 # for load balancers, if a frontend with `tls` leads here
    health_path: /healthz
    # site: site # directory with your files, relative to this file; default: a page that names the node
    # upstream: http://127.0.0.1:3000 # instead of a site: an application that you install on the same nodes
    # upstream_tls: {name: app.example.com, authority: ca.pem, verify: true} # for an upstream with https://
    # root: /var/www/shop # instead of a site: a directory that is already on the nodes
    # scale: {min: 2, max: 6, ahead: 8h} # bounds within which `cluster tune --apply` adds and removes servers
    # php: # runs the .php files of `site` or `root`
    #   extensions: [mysql, redis]
    #   user: www-data
    #   workers: 10
    #   scripts: [index.php] # the only scripts that clients can request; default: all that PHP cannot write
    #   writable_scripts: [] # without `scripts`: patterns of scripts that run although PHP can write them
    #   fallback: index.php # gets the requests for which there is no file
    #   settings: {upload_max_filesize: 20M}

databases:
  main:
    engine: mariadb # or `mysql`
    mode: galera # every node has every acknowledged write, and a majority must be up; use three or five nodes
    nodes: [db1, db2, db3]
    # arbiter: web1 # for galera on two nodes: a third node that votes and holds no data
    through: edge # the load balancer that clients use; default: clients connect directly to the nodes
    ports: {write: 3306, read: 3307} # on the load balancer; reads go to any up-to-date node, writes to one node
    schemas: [shop] # created when missing, and never dropped
    accounts: # for applications; `cluster secrets show database_main.shop` shows the password
      shop:
        schemas: [shop]
        rights: write # or `read`; or `owner`, which also allows creating and altering tables
    settings: {innodb_buffer_pool_size: 128M, max_connections: 100} # server variables; unsafe ones are refused
    # my_cnf: "plugin_load_add = server_audit" # additional lines for the server's configuration
    # delayed: {db4: 1h} # only in mode replication: a replica that applies writes later, to recover from mistakes
    # standby: {web2: 1h} # a delayed replica on a node that is not listed in `nodes`
    # spares: [free1] # nodes that can replace a lost node, with `cluster db replace`
    max_lag: 10s # a node whose replication lag exceeds this gets no reads
    memory_percent: 40 # percentage of the node's memory for the InnoDB buffer pool
    backup: # overrides the section `backup` below for this database; `enabled: false` turns backups off
      incremental: "*-*-* 01,13:00"
  # main-west: # a second site, which replicates from `main` and can take over
  #   nodes: [db4, db5, db6]
  #   through: edge
  #   second_site: {of: main, witness: web1, lease: 10s, hook: announce.sh} # only `of` is required

caches: # Redis or Valkey: a primary, its replicas, and Sentinels that promote a replica if the primary fails
  sessions:
    engine: redis # or `valkey`, which Debian 12 does not have
    nodes: [db1, db2, db3]
    # sentinels: [db1, db2, web1] # for a cache on two nodes, add a third node that only votes
    # through: edge # the load balancer that finds the primary for clients; default: clients ask Sentinel
    # second_site: {site: west, through: edge-west} # nodes with `site: west` stay replicas until `cluster site switch`
    port: 6379
    memory: 64m
    eviction: noeviction # refuse writes when memory is full; or `allkeys-lru`: delete the least recently used keys
    persistence: log # store every write; or `snapshots` (up to an hour old), or `off` (all data is lost if all nodes fail)
    min_replicas_to_write: 1
    backup: true # the default if there is a section `backup`; `false` opts out
    accounts: # `cluster secrets show cache_sessions.shop` shows the password
      shop: {keys: ["*"], rights: write} # or `read`; or `owner`, which also allows listing and deleting all keys
      # jobs: {commands: [CLIENT LIST]} # further commands that the rights do not include
      # chat: {keys: ["chat:*"], channels: ["rooms.*"]} # Pub/Sub channels; default: those that match `keys`
  # pages: {engine: memcached, nodes: [web1, web2], login: true, tls: true} # independent servers

shares: # files that several nodes read and write
  uploads:
    nodes: [db1, db2, db3] # each node stores all files; with only two nodes, also set `arbiter`
    # arbiter: web1 # a third node that stores only the names of the files
    mount: {path: /srv/uploads, nodes: [web1, web2]} # an empty or new directory
    # nfs: {through: files, networks: [192.0.2.0/24]} # for clients outside the cluster
    # The load balancer in `through` must have exactly one virtual IP.
    # For Kerberos, add this to `nfs`: kerberos: {principal: nfs/files.example.org@EXAMPLE.ORG, keytab: nfs_keytab}
    # backup: false # default: backed up, if the topology has a section `backup`

# ceph: # shares, block devices and S3 on the disks of several nodes; `cluster init --template ceph` has a lab
#   monitors: [store1, store2, store3]
#   managers: [store1, store2] # default: the monitors
#   osds: [store1, store2, store3] # each lists its empty disks under `nodes`, as `osd_disks: [/dev/disk/by-id/...]`
#   metadata_servers: [store1, store2] # for shares with `engine: cephfs`; default: the monitors
#   replicas: 3
#   failure_domain: node # or `site`; default: `site` if there are enough sites
#   failure_timeout: 8s
#   images:
#     data: {size: 100g, mount: {node: db1, path: /srv/data}} # or `filesystem: {rbd: data}` in a group of Pacemaker
#   s3: {nodes: [store1, store2], through: edge, port: 9000, accounts: {shop: {buckets: [pictures]}}}
#   settings: {osd: {osd_memory_target: 8G}}

coordination: # small stores for locks, leader elections and configuration
  locks:
    engine: etcd # or `zookeeper`
    nodes: [lb1, lb2, web1] # three or five nodes; a majority must be up
    clients: [web2] # other nodes that can connect
    accounts: # for applications; `cluster secrets show coordination_locks.shop` shows the password
      shop: {prefixes: [/shop/], rights: write} # access to the keys with these prefixes; `rights` is `write` or `read`
    port: 2379 # etcd only: for clients; members and metrics use the next two. Beside Kubernetes, choose another
    quota: 2g # the size limit of the data, beyond which writes fail; for ZooKeeper, use `memory: 512m` instead
    # open_prefixes: [/spark/] # ZooKeeper only: keys that members and clients can use without an account
    # max_session: 1m # ZooKeeper only: how long a silent client keeps its locks at most
    backup: true # the default if there is a section `backup`; `false` opts out

# Disks that nodes reach by iSCSI, over several paths.
# san:
#   array: # or `target: {node: store1, networks: [storage, cluster]}`, which `cluster` sets up; its LUNs have a `size:`
#     iqn: iqn.2001-05.com.example:array
#     portals: [10.0.3.200, 10.0.0.200] # one for each path
#     port: 3260
#     user: shop # for CHAP
#     password: chap_password # the name of a secret
#     target_user: array # for mutual CHAP
#     target_password: array_password
#   luns:
#     reports: {wwid: 3600a098038303053453f463045727a6b, mount: {node: app1, directory: /srv/reports}}
#     shared: {wwid: 3600a098038303053453f463045727a6c} # without `mount`, it is for Pacemaker
#   initiators: {app1: "iqn.2001-05.com.example:app1"} # default: derived from the names of the cluster and the node
#   iscsi_options: {node.session.queue_depth: 64} # your own settings of iscsid.conf
#   multipath_config: | # your own sections for multipath.conf
#     defaults {
#       polling_interval 2
#     }

# pacemaker: # keeps any service running on one of several nodes; `cluster init --template pacemaker` has a lab
#   nodes: [app1, app2] # three or more, or two with a quorum device
#   quorum_device: lb1
#   links: [cluster, management] # the networks over which Corosync talks
#   token: 3s # a member that is silent for this long is fenced
#   corosync_config: | # your own sections for corosync.conf
#     logging {
#       debug: on
#     }
#   fencing: # required; in a lab, `ipmi: {}` is enough
#     ipmi: # or `redfish:`, with the same fields
#       user: fence
#       password: bmc_password # the name of a secret
#       nodes: {app1: {address: 10.0.9.1}, app2: {address: 10.0.9.2, options: {cipher: 17}}}
#     agents:
#       pdu: {agent: fence_apc_snmp, plugs: {app1: "1", app2: "2"}, options: {ip: 10.0.9.9}}
#     sbd: {watchdog: /dev/watchdog, softdog: false, disks: [/dev/disk/by-id/wwn-0x60], timeout: 30s}
#     scsi: false # true locks a member out of the groups' LUNs, with SCSI reservations
#     levels: [[ipmi], [pdu], [sbd]] # the order in which they are tried
#     action: reboot # or "off"
#     delay: 0s # the head start of the node with more resources
#   properties: {no-quorum-policy: stop}
#   resource_defaults: {resource-stickiness: 100}
#   operation_defaults: {timeout: 100s}
#   drbd: # disks that are replicated between two members
#     files: {nodes: [app1, app2], disk: /dev/disk/by-id/wwn-0x61, minor: 0, options: {net: {max-buffers: 8000}}}
#   resources: # with any agent
#     queue:
#       agent: ocf:pacemaker:Stateful
#       params: {}
#       secrets: {} # parameters that get the value of a secret
#       meta: {priority: 1}
#       operations: [{name: monitor, interval: 10s, role: Promoted, on_fail: demote}]
#       clone: {promotable: true}
#   groups: # each runs on one node
#     files:
#       filesystem: {drbd: files, directory: /srv/files, type: ext4} # or `lun:` of `san`, or `device:` for a shared disk
#       address: 10.0.0.110
#       service: nginx
#       ports: [80]
#   constraints:
#     location: [{resource: files, node: app1, score: 50}]
#     colocation: [{resource: files, with_resource: queue, with_role: Promoted}]
#     order: [{first: queue, first_action: promote, then: files, then_action: start, kind: Mandatory}]

# zabbix: # an agent on every node; `cluster init --template zabbix` has a lab
#   server: # Zabbix itself, which needs Debian 13
#     nodes: [zbx1, zbx2]
#     database: main
#     account: zabbix
#     through: edge
#     port: 8443
#     failover_delay: 30s
#     config: CacheSize=256M # your own lines for zabbix_server.conf
#     receivers: none # or as under `monitoring`, without the kind `config`; only a lab may omit it
#   existing: # instead of `server`: the Zabbix that you already have
#     url: https://zabbix.example.com
#     token: zabbix_token # the name of a secret
#     addresses: [192.0.2.10]
#     proxy: rack-a
#     authority: zabbix-ca.pem
#   templates: {ICMP Ping: [web1]}
#   macros: {CPU.UTIL.CRIT: 95}
#   agent_config: UserParameter=orders.waiting,cat /run/shop/waiting

# slurm: # needs Debian 13; `cluster init --template slurm` has a lab
#   controllers: [ctl1, ctl2]
#   login: [login]
#   login_from: [192.0.2.0/24] # the users' networks, for SSH
#   partitions: # the first is the default
#     main: {nodes: [compute1, compute2], max_time: 2d, options: PriorityTier=2}
#   state: state # a share that the controllers mount
#   home: home # a share that login and compute nodes mount
#   accounting: {database: main, account: slurm}
#   rest: {through: edge, port: 6821}
#   mail: {server: mail.example.com, port: 587, tls: true, sender: slurm@example.com, user: slurm, password: slurm_mail}
#   users:
#     researcher: {uid: 20001, keys: []}
#   gpu_driver: false # if true, NVIDIA cards get Debian's driver, with a reboot
#   health_checks: {scratch: mountpoint /scratch}
#   health_interval: 30s
#   takeover_after: 10s
#   node_timeout: 1m
#   drain_timeout: 1d
#   config: | # your own lines for slurm.conf
#     DefMemPerCPU=2048
#   mpi_config: |
#     btl_tcp_links=2

# hadoop: # without Kerberos; `cluster init --template hadoop` has a lab
#   namenodes: [master1, master2]
#   journalnodes: [master1, master2, login]
#   datanodes: [worker1, worker2, worker3] # a node's `site` is its rack
#   clients: [login]
#   coordination: keeper # a ZooKeeper service with `accounts: {hadoop: {prefixes: [/hadoop/]}}`
#   kerberos: # on by default
#     enabled: true
#     users: [alice] # each gets a password
#     nodes: [master1, master2] # they serve the realm; default: the JournalNodes
#     realm: EXAMPLE.COM # instead of `users` and `nodes`: your own realm,
#     keytab: hadoop_keytab # and the secret with its keytab
#   yarn:
#     resourcemanagers: [master1, master2]
#     nodemanagers: [worker1, worker2, worker3]
#     memory: 24g # default: 80 %
#     cores: 8 # default: all
#   replication: 3
#   directories: [/srv/disk1/hdfs, /srv/disk2/hdfs]
#   dead_after: 10m # then a silent DataNode's blocks are copied again
#   namenode_memory: 2g
#   server_memory: 1g
#   version: 3.5.0
#   source: downloads/hadoop-3.5.0.tar.gz # or a URL; a lab needs none
#   checksum: SHA512_OF_THE_ARCHIVE
#   settings: {dfs.blocksize: 256m}
#   backup: true # of the files and the metadata
#   backup_exclude: [/scratch]

# kubernetes: # needs Debian 13; `cluster init --template kubernetes` has a lab
#   version: 1.33.4
#   control_plane: [cp1, cp2, cp3]
#   workers:
#     worker1: {labels: {disk: ssd}, taints: ["gpu=yes:NoSchedule"]}
#   control_plane_runs_pods: false
#   through: edge # the load balancer in front of the API
#   port: 8443
#   names: [api.example.com] # for the API's certificate
#   network:
#     plugin: builtin # or `none`, to install your own
#     pods: 10.244.0.0/16
#     services: 10.96.0.0/16
#     node_subnets: {worker1: 10.244.200.0/24} # default: follows from the node's address
#   ingress: {nodes: [worker1], port: 80, tls_port: 443, image: "traefik:v3.7.1", arguments: [--accessLog=true]}
#   sources: # a lab needs none
#     programs: downloads # a directory, or the makers' URL
#     helm: downloads/helm
#     checksums: [] # default: from the .sha256 file beside each program
#     repository: images.example.com/k8s
#     mirrors: {images.example.org: https://mirror.example.com}
#     archives: images
#     etcd_tag: 3.5.26-0
#     check_image: busybox:1.37
#   kubeadm: | # your own documents
#     {kind: KubeletConfiguration, maxPods: 200}
#   manifests: [manifests]
#   charts:
#     shop: {chart: shop, repository: https://charts.example.com, version: 1.2.3, namespace: shop, values: values.yml}
#   volumes:
#     uploads: {share: uploads, namespace: shop}
#   drain_timeout: 10m
#   backup: true

# spark: # needs Debian 13; `cluster init --template spark` has a lab
#   masters: [master1, master2]
#   workers: [worker1, worker2]
#   clients: [login] # where jobs are submitted
#   coordination: keeper # a ZooKeeper service, which elects the active master
#   history: {nodes: [login], directory: /srv/data/events, keep: 14d} # default: each client keeps its own
#   version: 4.3.0
#   source: downloads/spark-4.3.0-bin-hadoop3.tgz # or a URL; a lab needs none
#   checksum: SHA512_OF_THE_ARCHIVE
#   worker_cores: 8 # default: all
#   worker_memory: 24g # default: all but 1 GiB
#   server_memory: 1g
#   uid: 185 # of the account and the group `spark`
#   drain_timeout: 1m
#   job_settings: {spark.executor.memory: 4g}
#   server_settings: {spark.deploy.defaultCores: 8}
#   backup: true # of the event logs

# applications: # your own software; its nodes get addresses and passwords in /etc/cluster/applications/NAME
#   shop:
#     nodes: [web1, web2]
#     user: www-data # the only account that can read them
#     databases: {main: shop} # each with one of its accounts
#     caches: {sessions: shop}
#     shares: [uploads]
#     secrets: [session_key] # generated for the application
#     restart: [shop-worker] # your units that read the settings when they start

backup: # backups of files and of all databases; database backups are tested by restoring them
  nodes: [web2] # the nodes that pull and store the backups; each has its own complete repository
  store: {path: /srv/cluster-backup} # a directory or mount point on each backup node
  # stores: # overrides `store` for individual backup nodes, by name
  #   web2:
  #     s3: # a bucket in an S3 store, instead of a directory
  #       endpoint: https://s3.example.com
  #       bucket: shop-backups # must exist
  #       prefix: clusters/shop # default: the cluster's name; each node uses its own path below the prefix
  #       region: eu-central-1 # default: the region that the store reports
  #       bucket_lookup: dns # or `path`; default: chosen automatically
  #       authority: store.pem # the store's CA certificate, if its CA is not a public one
  #       access_key_id: s3_key_id # both keys are names of secrets; add them with `cluster secrets set`
  #       secret_access_key: s3_key
  schedule: # systemd calendar events, in the nodes' time zone; missed backups are run later
    full: Sun 01:00
    incremental: Mon..Sat 01:00 # stores the changes since the previous backup
    binlogs: 1m # how often binary logs are backed up; newer writes are lost if all database nodes are lost
    proof: "*-*-* 03:30" # the restore test, which restores the newest backup temporarily and compares every row
    files: "*-*-* 02:00"
    jitter: 10m # backups and restore tests start after a random delay of up to this time
  # How many full backups are kept. `binlogs` is how far back a database can be restored to any point in time.
  keep: {daily: 7, weekly: 5, monthly: 6, binlogs: 14d}
  overdue: {copies: 2d, binlogs: 15m, proof: 2d, files: 2d} # `cluster status` reports backups older than this
  files: # files to back up, on any nodes except the backup nodes
    site: {nodes: [web1], paths: [/srv/www], fetched: "*-*-* 00,12:00"} # `fetched` overrides `schedule.files`
    # homes: {nodes: [web1], paths: ["/home/*/public_html"], exclude: ["*/cache", "*.log"]}
  compression: auto # or `off`, or `max`
  # megabytes_per_second: 50 # the maximum rate at which a backup reads from a database node

monitoring: # metrics of all nodes, and alerts
  nodes: [lb1, lb2] # each node has all metrics and evaluates all alerts, but you are notified only once
  interval: 15s # how often metrics are read
  patience: 1m # how long a condition must last before an urgent alert fires
  retention: 15d
  # retention_gigabytes: 20 # when the metrics exceed this size, the oldest ones are deleted
  # grafana: {repository: grafana} # dashboards; Debian has no Grafana, so name a repository under `system`
  # targets: # your own programs that serve metrics; the firewall lets the monitoring nodes in
  #   shop:
  #     nodes: [web1, web2]
  #     port: 8000
  #     path: /metrics
  #     labels: {team: shop}
  #     tls: {authority: shop-ca.pem, name: shop.example.com} # default: HTTP
  #     token: metrics_token
  # rules: [shop-rules.yml] # your own alerts, in Prometheus's format
  # runbooks: https://wiki.example.com/runbooks # your copy of the runbooks, to which notifications link
  # receivers: # who is notified, or `none`; only a lab may omit it
  #   # Tokens and passwords are names of secrets (`cluster secrets set`)
  #   pager:
  #     webhook: {url: "https://pager.example.com/hook", token: pager_token} # or `url_secret: NAME`
  #     severities: [critical]
  #     repeat: 1h # how often a notification is repeated while its alert still fires
  #   chat:
  #     slack: {url_secret: slack_url, channel: "#ops"}
  #   oncall:
  #     config: {pagerduty_configs: [{routing_key: {secret: pagerduty_key}}]} # any receiver of Alertmanager
  #   people:
  #     email:
  #       to: ops@example.com # or a list
  #       sender: cluster@example.com
  #       server: mail.example.com
  #       port: 587
  #       user: cluster
  #       password: mail_password
  #       tls: true
  thresholds:
    disk_percent: 85
    memory_percent: 90
    clock_offset: 100ms
    error_percent: 5 # the percentage of a backend's responses that may be errors
    latency: 1s
    connections_percent: 85
    ahead: 24h # warn if a resource is predicted to run out within this time

own_files: {nodes: [web1]} # nodes that keep an encrypted copy of the topology and the secrets, as backup nodes do

slo: # service level objectives during a failure; `cluster drill` injects failures and checks these limits
  outage: 15s # the longest time for which clients may get no answer
  failed_requests: 10 # percentage of the requests during a drill that may fail
  lost_writes: 0
  # drills: {days: [sat, sun], start: "03:00", span: 2h} # a window in which drills need no confirmation

firewall: # every node drops all traffic that this file does not allow
  enabled: true
  # operators: [10.0.0.0/24, 192.0.2.0/28] # where you connect from
  # By default, `operators` is this machine in a lab, and otherwise the management network or the cluster's network.
  clients: [0.0.0.0/0] # who may use your frontends; default: anyone
  # data: [10.0.8.0/24] # who may reach databases, caches and APIs, besides their nodes and the operators
  # open: # ports of your own software
  #   - {port: 9000, protocol: tcp, sources: [10.0.0.0/24], nodes: [web1, web2]}
  #   - {port: 60000-61000, protocol: udp} # a range of ports
  existing: open # open these ports in an active ufw or firewalld too; or `replace` it, or `ignore` it
  trust_docker: false # if true, Docker's containers can connect to all ports of their own node
  rollback: 30s # new rules are rolled back after this time, unless the control machine can still connect

certificates:
  life: 90d # the lifetime of certificates; a certificate is renewed when a third of its lifetime is left
  unattended: 400d # how long after `cluster up` the nodes can renew them by themselves
  # acme: # an ACME service (RFC 8555), for frontends with `acme: true`
  #   directory: https://acme.example.com/directory
  #   email: ops@example.com
  #   authority: acme-root.pem # CA certificate of the service; default: the CAs of the system

hardening:
  enabled: true
  banner: Authorized use only. What is done here is logged and monitored. # shown before login
  updates: # security updates; nodes of the same service install them at different times
    enabled: true
    start: "02:00"
    span: 4h
    reboot: false # whether a node reboots when an update needs it

access:
  operators:
    # alice:
    #   role: admin # root through sudo; or `operator` (view, restart, reload, drain), or `read-only` (view)
    #   keys: [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEexample alice@laptop]
    bob: {role: read-only} # bob has no keys, so he logs in only with a certificate from `cluster access grant bob`
  # revoked: [bob-20260101T000000Z-abcdef] # IDs of revoked SSH certificates
  life: 12h # the lifetime of an operator's certificate

audit:
  collectors: [web2] # nodes that receive the records of logins and commands, over TLS

logs:
  nodes: [web1, web2] # the log receivers, one or two; each keeps the logs of all nodes
  keep: 30d
  keep_security: 180d # how long records of logins, sudo and configuration changes are kept
  # keep_size: 20g # the size limit on each receiver; the oldest logs are deleted first, and security logs last
  queue: 1g # the disk space in which a node queues its logs while a receiver is unreachable
  # ship: # where the receivers forward all logs; passwords, keys and tokens are names of secrets in secrets.yml
  #   search: {elasticsearch: "https://search.example.com:9200", user: cluster, password: search_password}
  #   cloud: {elasticsearch: "https://cloud.example.com", index: logs-%Y.%m, api_key: cloud_key} # the encoded API key
  #   loki: {loki: "https://loki.example.com:3100", tenant: ops, token: loki_token, ca: loki-ca.pem}
  # search: # an index in OpenSearch; needs Debian 13; `cluster init --template log-search` has a lab
  #   nodes: [db1] # one, or at least three
  #   replicas: 0 # default: 1 with several nodes
  #   keep: 14d # older logs are searched in the receivers' files
  #   memory: 1g
  #   version: 3.5.0
  #   source: downloads/opensearch-3.5.0-linux-x64.tar.gz # or a URL; a lab needs none
  #   checksum: 9f86d0819f86d0819f86d0819f86d0819f86d0819f86d0819f86d0819f86d081
  #   dashboards: {repository: opensearch} # a name in `system.repositories`
  #   settings: {search.max_buckets: 20000}

# playbooks: # your own playbooks, which run between the stages of `cluster up`
#   app:
#     file: ansible/app.yml # its roles and variables are found next to it, as usual in Ansible
#     after: web # or `before: web`; default: after all stages
#     nodes: [web1] # default: all nodes that the playbook's `hosts` names
