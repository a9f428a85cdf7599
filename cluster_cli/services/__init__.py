"""All services, in the order in which they are set up."""

from cluster_cli.contract.service import Service
from cluster_cli.services.access.service import ACCESS
from cluster_cli.services.applications.service import APPLICATIONS
from cluster_cli.services.audit import AUDIT
from cluster_cli.services.backup.service import BACKUP
from cluster_cli.services.base.service import BASE
from cluster_cli.services.caches.service import CACHES
from cluster_cli.services.ceph.service import CEPH
from cluster_cli.services.certificates.service import CERTIFICATES
from cluster_cli.services.coordination.service import COORDINATION
from cluster_cli.services.database.service import DATABASE
from cluster_cli.services.database.standby import STANDBY
from cluster_cli.services.distance import DISTANCE
from cluster_cli.services.firewall.service import FIREWALL
from cluster_cli.services.hadoop.service import HADOOP
from cluster_cli.services.hardening.service import HARDENING
from cluster_cli.services.ipsec import IPSEC
from cluster_cli.services.keepalived import KEEPALIVED
from cluster_cli.services.kubernetes.service import KUBERNETES
from cluster_cli.services.load_agent import LOAD_AGENT
from cluster_cli.services.load_balancer.service import LOAD_BALANCER
from cluster_cli.services.logs.service import LOGS
from cluster_cli.services.lvs_server import LVS_SERVER
from cluster_cli.services.monitoring.grafana import GRAFANA
from cluster_cli.services.monitoring.service import MONITORING
from cluster_cli.services.mounts import MOUNTS
from cluster_cli.services.network.service import NETWORK
from cluster_cli.services.ntp import NTP
from cluster_cli.services.opensearch.service import OPENSEARCH
from cluster_cli.services.pacemaker.service import PACEMAKER
from cluster_cli.services.san.service import SAN
from cluster_cli.services.selinux import SELINUX
from cluster_cli.services.shares.service import SHARES
from cluster_cli.services.sites.service import SITES
from cluster_cli.services.slurm.service import SLURM
from cluster_cli.services.spark.service import SPARK
from cluster_cli.services.ssh_trust import SSH_TRUST
from cluster_cli.services.web.service import WEB
from cluster_cli.services.zabbix.service import ZABBIX

SERVICES: tuple[Service, ...] = (
    MOUNTS,
    BASE,
    NETWORK,
    SSH_TRUST,
    FIREWALL,
    DISTANCE,
    HARDENING,
    SELINUX,
    ACCESS,
    NTP,
    CERTIFICATES,
    IPSEC,
    AUDIT,
    SAN,
    CEPH,
    COORDINATION,
    DATABASE,
    SITES,
    CACHES,
    SHARES,
    BACKUP,
    STANDBY,
    APPLICATIONS,
    PACEMAKER,
    LVS_SERVER,
    LOAD_AGENT,
    WEB,
    LOAD_BALANCER,
    KEEPALIVED,
    SLURM,
    HADOOP,
    KUBERNETES,
    SPARK,
    OPENSEARCH,
    LOGS,
    MONITORING,
    ZABBIX,
    GRAFANA,
)
