---
# What the tests of each subject use, and what no test covers. `make docs` writes this into docs/reference/supported.md.
# `page` is a page of docs/how-to. `uses` and `lacks` are Markdown. `awaits` names, by group, what has never run although the group
# has a test for it. The table shows that until passed.json has a pass of the group.
Ubuntu and EL:
  page: operating-systems
  uses: Debian's builds of their tools. The SELinux module is compiled with Debian's reference policy.
  lacks: [the systems themselves, a node on which SELinux enforces]
Own kernels in a lab:
  page: labs
  uses: podman, with user-mode-linux or QEMU's emulation.
  lacks: [KVM, docker, Debian 13 in QEMU]
OpenTofu:
  page: virtual-machines
  uses: OpenTofu 1.11. Containers boot with cloud-init, and `up` sets them up and verifies them.
  lacks: [Terraform, a provider plugin, a cloud, a remote backend, a real plan with `forget`, "the template's image `debian:12`"]
libvirt:
  page: virtual-machines
  uses: >-
    libvirt's test driver, which cannot write the seed disk. cloud-init's own programs check the user data, and convert the network
    settings.
  lacks: [a machine that boots, a remote host]
vSphere:
  page: virtual-machines
  uses: govmomi's simulator of vCenter 6.5, which ignores the processors and memory of a clone.
  lacks: [a real vCenter, a machine that boots, placement without DRS, a clone with disk files of its own, a machine with snapshots]
Interfaces of machines:
  page: networks
  uses: A machine whose interfaces are taken over from ifupdown.
  lacks: [taking over from NetworkManager or netplan on a machine]
LVS:
  page: lvs
  uses: Debian 12, with one network. All three modes also run behind the firewall, in QEMU.
  lacks: [a failover with the firewall, several networks]
Delayed replicas:
  page: databases
  uses: Nodes with Debian 12's MariaDB, and with MySQL. A restart without the primary ran only with bare servers of MariaDB 10.11 and 11.8.
  lacks: [that restart on nodes, the failover after it, locking a removed account other than with Galera]
Caches:
  page: caches
  uses: Killed containers stand for a loss of power, and keep their page cache.
  lacks: [Valkey with the append-only log, a change of the engine with that log]
Coordination:
  page: coordination
  uses: etcd and ZooKeeper on the same nodes. Of the two, only etcd was renamed and got its data back.
  lacks: [a removed or renamed ZooKeeper that returns]
MySQL:
  page: databases
  uses: Debian's packages of 9.7, and conda-forge's build of 8.4 in a package like Ubuntu's.
  lacks: [other packages, locking a removed account]
Shares:
  page: shares
  uses: GlusterFS on Debian 12, on Debian 13, and on both in one pool.
  lacks:
    - an upgrade of the release
    - the backups of a share with two sites
    - a peer that is rejected in a pool with only Debian 13, which was seen but cannot be reproduced
Grafana:
  page: monitoring
  uses: The dashboards are checked against Grafana's published types (10.4 and 13.2), and their queries with Prometheus.
  lacks: [Grafana itself]
Time sources:
  page: real-machines
  uses: Containers with systemd-timesyncd, NTPsec and chrony, and a file in place of a lease.
  lacks: [a DHCP client, the pool of a distribution, NTS, reference clocks]
Shipping of logs:
  page: logs
  uses: A test server that checks each request against the documentation of Elasticsearch and Loki, and VictoriaLogs with both protocols.
  lacks: [Elasticsearch, Loki]
OpenSearch:
  page: logs
  uses: >-
    One container with conda-forge's build of 3.5.0, and a stand-in package for Dashboards. In the one try with several nodes, in
    user-mode-linux, Java crashed before they had formed a cluster.
  lacks:
    - several nodes
    - the makers' archive
    - Dashboards itself
    - a change of `version`
    - adding and removing nodes
    - the alerts with a running index
  awaits: {drill/log_search: "a replaced node, and the drill up to its end"}
Zabbix:
  page: zabbix
  uses: Zabbix 7.0 on Galera, in containers. The "existing" Zabbix is the lab's own, in other units.
  lacks:
    - a Zabbix proxy
    - notifications by mail, over TLS, or to Slack itself
    - MySQL or replication as the database
    - separate networks
    - a restore
    - a new API token
    - an interrupted import
    - existing machines
  awaits: {conformance/zabbix: "Prometheus beside Zabbix, and a replaced node"}
Fencing:
  page: fencing
  uses: >-
    `fence_ipmilan` with OpenIPMI's `ipmi_sim`, and `fence_redfish` with OpenStack's sushy-tools, whose machine exists only in memory.
    sbd with softdog in user-mode-linux, without disks and with a LUN.
  lacks:
    - a real controller, watchdog or hypervisor
    - an entry of `agents` with another agent
    - the return of a node that its watchdog has stopped
    - a change or the removal of `sbd`
DRBD:
  page: drbd
  uses: user-mode-linux, with ext4. With the firewall, in QEMU, only the replication is tested.
  lacks:
    - the loss of the secondary or of both nodes
    - failed fencing
    - a disk whose size is no multiple of 4 KiB, which only a file stands in for
    - a restart of Corosync
    - "`rejoin` of the primary"
  awaits:
    drill/drbd: a drain and the backup that needs no file set
    conformance/drbd: a replaced node
    upgrades/drbd: "`cluster upgrade`"
    drill/templates-drbd: the template's own drill
IPsec:
  page: firewall
  uses: The paths of a SAN, in user-mode-linux. DRBD and a SAN behind the firewall, in QEMU.
  lacks: [the members of OpenSearch, turning it on under a running DRBD, a failover of DRBD]
Mounts:
  page: disks
  uses: Debian 12 in user-mode-linux.
  lacks: [a database on such a disk, its backup]
  awaits: {drill/disks: a boot without the disk}
SAN:
  page: san
  uses: >-
    Debian 12 in user-mode-linux, with the cluster's own target and ext4; with the firewall, only in one test in QEMU.
    Pacemaker fences a node with sbd, and
    registers its members' keys. The test locks a node out by calling `fence_mpath` itself.
  lacks:
    - an existing array
    - a lock-out at Pacemaker's request
    - a boot without the target
    - adding a LUN
    - the backup of a LUN
    - the drills `all-paths-cut` and `target-stopped`, whose faults a test causes instead
  awaits:
    conformance/san: a replaced node
    drill/templates-san: the template's own drill
Ceph:
  page: ceph
  uses: Labs, with files as the disks of OSDs. A loss of power is a killed container. The alerts get made-up metrics.
  lacks:
    - real disks
    - the recovery of lost monitors
    - the copy of a lost site's data
    - the eviction of the kernel's client, and a snapshot through it
    - the backup of an image
  awaits: {drill/ceph: "an image in a group of Pacemaker, and a drill", conformance/ceph: a replaced node}
Kubernetes:
  page: kubernetes
  uses: >-
    conda-forge's builds of 1.33.4 and 1.34.3, with etcd 3.5.16 and CoreDNS 1.8.4. Labs use podman, on a host with cgroup v1.
  lacks:
    - the makers' images and programs
    - Kubernetes's own conformance test
    - Calico and Cilium
    - the restore test of a snapshot of etcd 3.6 on a backup node with Debian 12
    - the upgrade to etcd 3.6, except that an unsafe one is refused
  awaits: {drill/kubernetes_data: "refused edits, and the restore of a volume"}
Slurm:
  page: slurm
  uses: >-
    podman's containers with cgroup v1, and nodes with their own kernel for cgroup v2. GPUs are device files, with stand-ins for the driver
    and for `nvidia-smi`, which follows its manual.
  lacks: [a real GPU or driver, docker, a mail server with TLS or a login]
  awaits:
    drill/slurm_machines: cgroup v2, existing machines, and the GPU driver with its reboot
    drill/slurm_jobs: the mail of jobs, and changed partitions
Spark:
  page: spark
  uses: Labs, with the archive of `pyspark` 4.3.0. A loss of power is a killed container.
  lacks: [Apache's archive, existing machines, a single master, a history on a share, a restore of the history,
          a change of `version`]
  awaits:
    drill/spark: adding and removing nodes
    conformance/spark: a replaced node, the drills of workers, and the metrics
    upgrades/spark: "`cluster upgrade`"
Hadoop:
  page: hadoop
  uses: Labs, with the servers from Maven Central, without Apache's scripts and native libraries.
  lacks: [Apache's archive, existing machines, files with erasure coding, blocks that move to another disk,
          your own realm, jobs of MapReduce with Kerberos and under their owners' accounts]
  awaits:
    drill/hadoop: changes of settings, and backups of the metadata
    drill/hadoop_data: new directories, and backups of the files
    conformance/hadoop: most drills, and changes of nodes other than DataNodes
    upgrades/hadoop: "`cluster upgrade`"
Tuning:
  page: tune
  uses: >-
    A lab under load, with MariaDB and nginx, for database connections, the buffer pool, weights, workers and servers. Caches, haproxy's
    limit and forecast peaks get given figures.
  lacks: [the last three under load]
Fleets:
  page: fleets
  uses: Labs for `fleet up` and `fleet status`. A stand-in for the clusters for `fleet upgrade`, `fleet plan`, the consents and the alerts.
  lacks: [the last four with real clusters]
Backups of stores:
  page: backups-of-stores
  uses: A GlusterFS share and local files, on Debian 12.
  lacks: ["stores of more than 1 GB or 100,000 files", a killed restore on nodes, access control lists, SELinux]
Empty machines:
  page: lost-cluster
  uses: A lab that loses all nodes of a database and of etcd, and keeps its backup node.
  lacks: [a new backup node whose repository is in a bucket, Kubernetes without workers]
Rehearsals:
  page: rehearse
  uses: >-
    Twins of a load balancer with a web server, of a database, and of Kubernetes. For the other templates, only the twin's topology is
    checked.
  lacks: [a running twin of any other service]
Runners:
  page: runners
  uses: >-
    Containers, with one web server and two runners, for `up`, `plan`, `verify`, `status`, `upgrade` and the question of `down`. A database
    behind one runner with a bundle, for `backup`, `restore` and `certs`.
  lacks: [a change by any other command, a local archive other than a bundle, secrets in sops, your own playbooks,
          the limit on swap, the refusal of other secrets]
Bundles:
  page: closed-sites
  uses: >-
    The three-tier example with a Redis cache, and the template of Kubernetes, as podman labs on Debian 13 in a network namespace without a
    route out. Existing machines with Debian 12 and an additional repository were tried once, as containers.
  lacks:
    - "`--architecture`"
    - docker
    - "`lab.image`"
    - any other service on nodes
    - a node with its own kernel
    - the archives of Hadoop, Spark and OpenSearch beyond the control machine's cache
Renewal of certificates:
  page: certificates
  uses: Lifetimes of two minutes, with haproxy, Galera, its arbiter and Redis. pebble stands for an ACME service.
  lacks: [a certificate that really expires in other services, a public ACME service, a node that boots after months]
Nightly updates:
  page: hardening
  uses: The unit for updates with its check of the other nodes. A command replaces the installation.
  lacks: [the checks of Ceph and OpenSearch, turns over several nights]
