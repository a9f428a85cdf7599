"""The commands for databases."""

from cluster_cli.control.commands import Control
from cluster_cli.control.database import (
    failover,
    fence,
    hold,
    recover,
    rejoin,
    release,
    replace,
    switchover,
    unfence,
)
from cluster_cli.control.database.live import LiveDatabase, databases
from cluster_cli.control.database.sites import rejoin as site_rejoin
from cluster_cli.control.database.sites.site import DatabaseSite, database_sites
from cluster_cli.control.sites import promote, switch

DATABASE = Control[LiveDatabase, DatabaseSite](
    LiveDatabase.kind,
    instances=databases,
    commands={
        "switchover": switchover,
        "failover": failover,
        "rejoin": rejoin,
        "recover": recover,
        "replace": replace,
        "fence": fence,
        "unfence": unfence,
        "hold": hold,
        "release": release,
    },
    sites=database_sites,
    site_commands={"site-switch": switch, "site-promote": promote, "site-rejoin": site_rejoin},
)
