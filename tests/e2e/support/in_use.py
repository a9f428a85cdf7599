"""Machines with stock packages and handwritten configurations, for `cluster adopt`.

Each command runs as root on a machine. First, the placeholders in the command are replaced: NODE1, NODE2 and so on
by the addresses of the machines in their order, APP by the address of app1, and SHARED by the virtual IP.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field

SHARED = 100  # the last octet of the virtual IP

APP = """
cat > /etc/nginx/sites-available/default <<'END'
server { listen 80 default_server; listen 3001; location / { return 200 "app $server_port\\n"; } }
END
systemctl restart nginx
"""
HAPROXY = """
cat > /etc/haproxy/haproxy.cfg <<'END'
global
	log /dev/log	local0
	chroot /var/lib/haproxy
	stats socket /run/haproxy/admin.sock mode 660 level admin
	user haproxy
	group haproxy
	daemon

defaults
	log	global
	mode	http
	option	httplog
        timeout connect 5000
        timeout client  50000
        timeout server  50000
	errorfile 503 /etc/haproxy/errors/503.http

# our shop
frontend Shop
    bind *:80
    acl is_api hdr(host) -i api.example.com
    use_backend Api if is_api
    default_backend app_servers

backend app_servers
    option httpchk GET /
    server app1 APP:80 check
    server spare APP:3001 check backup

backend Api
    server app1 APP:3001 check   # the same machine
END
systemctl restart haproxy
"""
KEEPALIVED = """
cat > /etc/keepalived/keepalived.conf <<'END'
vrrp_script chk_haproxy {
    script "/usr/bin/pgrep haproxy"
    interval 2
    weight 2
}
vrrp_instance VI_1 {
    interface eth0
    state BACKUP
    virtual_router_id 51
    priority PRIORITY
    advert_int 1
    authentication {
        auth_type PASS
        auth_pass s3cret
    }
    virtual_ipaddress {
        SHARED/24
    }
    track_script {
        chk_haproxy
    }
}
END
systemctl enable -q keepalived; systemctl restart keepalived
"""
NGINX = """
rm /etc/nginx/sites-enabled/default
cat > /etc/nginx/conf.d/upstream.conf <<'END'
upstream app { server APP:80; server APP:3001 backup; }   # both on one machine
END
cat > /etc/nginx/sites-enabled/shop <<'END'
server {
  listen 80 default_server;
  location / { proxy_pass http://app; include proxy_params; }
}
END
systemctl restart nginx
"""


PRIMARY = """
cat > /etc/mysql/mariadb.conf.d/60-shop.cnf <<'END'
[mariadb]
bind-address = 0.0.0.0     # for the application
server_id = 1
log_bin
gtid_strict_mode = ON
END
systemctl restart mariadb
mariadb -e "CREATE SCHEMA shop; CREATE TABLE shop.orders (id INT AUTO_INCREMENT PRIMARY KEY, text TEXT);
  GRANT ALL ON shop.* TO shop IDENTIFIED BY 'shop'; GRANT REPLICATION SLAVE ON *.* TO copy IDENTIFIED BY 'copy'"
"""
REPLICA = """
printf '[mariadb]\nbind-address = 0.0.0.0\nserver_id = NUMBER\nread_only\n' > /etc/mysql/mariadb.conf.d/60-shop.cnf
systemctl restart mariadb
mariadb -e "CHANGE MASTER TO MASTER_HOST='NODE1', MASTER_USER='copy', MASTER_PASSWORD='copy',
  MASTER_SSL=0, MASTER_SSL_VERIFY_SERVER_CERT=0, MASTER_USE_GTID=slave_pos; START SLAVE"
"""
GALERA = """
cat > /etc/mysql/mariadb.conf.d/60-galera.cnf <<'END'
[galera]
wsrep_on = ON
wsrep_provider = /usr/lib/galera/libgalera_smm.so
wsrep_cluster_name = "shop"
wsrep_cluster_address = gcomm://NODE1,NODE2,NODE3
binlog_format = row
bind-address = 0.0.0.0
wsrep_sst_method = rsync
END
systemctl stop mariadb; START
"""
SHOP = """
mariadb -e "CREATE SCHEMA shop; CREATE TABLE shop.orders (id INT AUTO_INCREMENT PRIMARY KEY, text TEXT);
  GRANT ALL ON shop.* TO shop IDENTIFIED BY 'shop'"
"""
MYSQL = """
cat > /etc/mysql/mysql.conf.d/shop.cnf <<'END'
[mysqld]
bind-address = 0.0.0.0
server_id = NUMBER
gtid_mode = ON
enforce_gtid_consistency = ON
END
systemctl restart mysql
"""
MYSQL_SOURCE = """
mysql -e "CREATE SCHEMA shop; CREATE TABLE shop.orders (id INT AUTO_INCREMENT PRIMARY KEY, text TEXT);
  CREATE USER shop IDENTIFIED BY 'shop', copy IDENTIFIED BY 'copy';
  GRANT ALL ON shop.* TO shop; GRANT REPLICATION SLAVE ON *.* TO copy"
"""
MYSQL_REPLICA = """
mysql -e "CHANGE REPLICATION SOURCE TO SOURCE_HOST='NODE1', SOURCE_USER='copy', SOURCE_PASSWORD='copy',
  SOURCE_SSL=1, SOURCE_AUTO_POSITION=1; START REPLICA"
"""
LOCAL_APP = APP.replace("listen 80 default_server", "listen 8080 default_server")
HAPROXY_ON_BOTH = HAPROXY.replace(
    "server app1 APP:80 check", "server one NODE1:8080 check\n    server two NODE2:8080 check"
)
HAPROXY_ON_BOTH = HAPROXY_ON_BOTH.replace("APP:3001", "NODE1:3001")


@dataclass(frozen=True)
class SetUp:
    """Machines that are in use.

    Attributes:
        packages: The packages to install, by machine.
        commands: The shell script that configures each machine.
        address: The placeholder of the address that clients use.
        units: The services that must not restart, by machine.
        releases: The Debian release of machines that do not use the default.
        database: Whether the clients write to a database.
    """

    packages: Mapping[str, str]
    commands: Mapping[str, str]
    address: str
    units: Mapping[str, tuple[str, ...]]
    releases: Mapping[str, str] = field(default_factory=dict)
    database: bool = False


PAIR = SetUp(
    {"edge1": "haproxy keepalived", "edge2": "haproxy keepalived", "app1": "nginx-light"},
    {
        "app1": APP,
        "edge1": HAPROXY + KEEPALIVED.replace("PRIORITY", "101"),
        "edge2": HAPROXY + KEEPALIVED.replace("PRIORITY", "100"),
    },
    "SHARED",
    {"edge1": ("haproxy", "keepalived"), "edge2": ("haproxy", "keepalived"), "app1": ("nginx",)},
    {"app1": "bookworm"},
)
BALANCER = SetUp(
    {"edge1": "nginx-light", "app1": "nginx-light"},
    {"app1": APP, "edge1": NGINX},
    "NODE1",
    {"edge1": ("nginx",), "app1": ("nginx",)},
)
MARIADB = "mariadb-server"
REPLICATION = SetUp(
    dict.fromkeys(("db1", "db2", "db3"), MARIADB),
    {"db1": PRIMARY, "db2": REPLICA.replace("NUMBER", "2"), "db3": REPLICA.replace("NUMBER", "3")},
    "NODE1",
    dict.fromkeys(("db1", "db2", "db3"), ("mariadb",)),
    database=True,
)
JOIN = GALERA.replace("START", "systemctl start mariadb")
GROUP = SetUp(
    dict.fromkeys(("db1", "db2", "db3"), f"{MARIADB} rsync"),
    {"db1": GALERA.replace("START", "galera_new_cluster") + SHOP, "db2": JOIN, "db3": JOIN},
    "NODE1",
    dict.fromkeys(("db1", "db2", "db3"), ("mariadb",)),
    database=True,
)
TWO_MACHINES = SetUp(
    dict.fromkeys(("edge1", "edge2"), f"haproxy keepalived nginx-light {MARIADB}"),
    {
        "edge1": LOCAL_APP + PRIMARY + HAPROXY_ON_BOTH + KEEPALIVED.replace("PRIORITY", "101"),
        "edge2": LOCAL_APP
        + REPLICA.replace("NUMBER", "2")
        + HAPROXY_ON_BOTH
        + KEEPALIVED.replace("PRIORITY", "100"),
    },
    "SHARED",
    dict.fromkeys(("edge1", "edge2"), ("haproxy", "keepalived", "nginx", "mariadb")),
)
MYSQL_PAIR = SetUp(
    dict.fromkeys(("db1", "db2"), "mysql-server"),
    {"db1": MYSQL.replace("NUMBER", "1") + MYSQL_SOURCE, "db2": MYSQL.replace("NUMBER", "2") + MYSQL_REPLICA},
    "NODE1",
    dict.fromkeys(("db1", "db2"), ("mysql",)),
    dict.fromkeys(("db1", "db2"), "sid"),
    database=True,
)
SET_UPS = {
    "haproxy and keepalived": PAIR,
    "nginx": BALANCER,
    "a primary with replicas": REPLICATION,
    "Galera": GROUP,
    "MySQL": MYSQL_PAIR,
    "everything on two machines": TWO_MACHINES,
}
