"""Define the dashboard that shows the resources and services of each node."""

from cluster_cli.contract.dashboards import NODE, YES_NO, Dashboard, Panel, Query, Row, query
from cluster_cli.services.monitoring.disk import used_fraction

SELECTOR = '{instance=~"$node"}'

NODES = Dashboard(
    "nodes",
    "Nodes",
    "Resources and services of each node.",
    (
        Row(
            "Load",
            (
                Panel(
                    "CPU usage",
                    query(
                        "1 - avg by (instance) (rate(node_cpu_seconds_total"
                        '{mode="idle",instance=~"$node"}[$__rate_interval]))',
                        "{{instance}}",
                    ),
                    "Share of each node's total CPU capacity that is in use.",
                    unit="percentunit",
                    scale_max=1,
                ),
                Panel(
                    "Memory in use",
                    query(
                        f"1 - node_memory_MemAvailable_bytes{SELECTOR} / node_memory_MemTotal_bytes{SELECTOR}",
                        "{{instance}}",
                    ),
                    "Share of the memory that is not available to programs.",
                    unit="percentunit",
                    scale_max=1,
                ),
                Panel(
                    "Load",
                    query(f"node_load1{SELECTOR}", "{{instance}}"),
                    "Running and waiting processes, averaged over one minute.",
                ),
                Panel(
                    "Pressure",
                    tuple(
                        Query(
                            f"rate(node_pressure_{resource}_waiting_seconds_total{SELECTOR}[$__rate_interval])",
                            "{{instance}} waiting for " + noun,
                        )
                        for resource, noun in (("cpu", "a processor"), ("memory", "memory"), ("io", "disks"))
                    ),
                    "Share of the time in which processes waited (the kernel's pressure stall information).",
                    unit="percentunit",
                    empty_reason="a kernel may have no pressure stall information",
                ),
                Panel(
                    "Swapped in",
                    query(f"rate(node_vmstat_pswpin{SELECTOR}[$__rate_interval])", "{{instance}}"),
                    "Pages per second that were read from swap space. High values indicate too little memory.",
                ),
                Panel(
                    "Killed for lack of memory",
                    query(f"increase(node_vmstat_oom_kill{SELECTOR}[$__rate_interval])", "{{instance}}"),
                    "Processes that the kernel killed because memory ran out.",
                ),
            ),
        ),
        Row(
            "Disks",
            (
                Panel(
                    "Space in use",
                    query(
                        used_fraction(SELECTOR),
                        "{{instance}} {{mountpoint}}",
                    ),
                    "Share of each file system that is in use.",
                    unit="percentunit",
                    scale_max=1,
                ),
                Panel(
                    "Inodes in use",
                    query(
                        f"1 - node_filesystem_files_free{SELECTOR} / (node_filesystem_files{SELECTOR} > 0)",
                        "{{instance}} {{mountpoint}}",
                    ),
                    "Share of inodes in use, on file systems that have a fixed number of inodes.",
                    unit="percentunit",
                    scale_max=1,
                    empty_reason="file systems may have no fixed number of inodes",
                ),
                Panel(
                    "Disk traffic",
                    (
                        Query(
                            f"sum by (instance) (rate(node_disk_read_bytes_total{SELECTOR}[$__rate_interval]))",
                            "{{instance}} read",
                        ),
                        Query(
                            f"sum by (instance) (rate(node_disk_written_bytes_total{SELECTOR}[$__rate_interval]))",
                            "{{instance}} written",
                        ),
                    ),
                    "Bytes per second on all disks of a node.",
                    unit="Bps",
                    empty_reason="a container may have no disks of its own",
                ),
                Panel(
                    "Disk utilisation",
                    query(
                        f"max by (instance) (rate(node_disk_io_time_seconds_total{SELECTOR}[$__rate_interval]))",
                        "{{instance}}",
                    ),
                    "Share of the time in which the busiest disk was active.",
                    unit="percentunit",
                    empty_reason="a container may have no disks of its own",
                ),
            ),
        ),
        Row(
            "Network",
            (
                Panel(
                    "Network traffic",
                    (
                        Query(
                            "sum by (instance)"
                            f" (rate(node_network_receive_bytes_total{SELECTOR}[$__rate_interval]))",
                            "{{instance}} received",
                        ),
                        Query(
                            "sum by (instance)"
                            f" (rate(node_network_transmit_bytes_total{SELECTOR}[$__rate_interval]))",
                            "{{instance}} sent",
                        ),
                    ),
                    "Bytes per second on all interfaces except loopback.",
                    unit="Bps",
                ),
                Panel(
                    "Lost packets",
                    query(
                        f"sum by (instance) (rate(node_network_receive_drop_total{SELECTOR}[$__rate_interval])"
                        f" + rate(node_network_transmit_drop_total{SELECTOR}[$__rate_interval])"
                        f" + rate(node_network_receive_errs_total{SELECTOR}[$__rate_interval])"
                        f" + rate(node_network_transmit_errs_total{SELECTOR}[$__rate_interval]))",
                        "{{instance}}",
                    ),
                    "Dropped and damaged packets per second.",
                ),
            ),
        ),
        Row(
            "Services",
            (
                Panel(
                    "Running units",
                    query(f"min by (instance, unit) (cluster_unit_active{SELECTOR})", "{{instance}} {{unit}}"),
                    "Whether each required systemd unit is running.",
                    "states",
                    width=24,
                    height=12,
                    value_texts=YES_NO,
                    limits=(1, 0.5),
                ),
                Panel(
                    "Clock offset",
                    query(f"cluster_clock_offset_seconds{SELECTOR}", "{{instance}}"),
                    "Offset that chronyd estimates.",
                    unit="s",
                    empty_reason="the topology may have no `time` section",
                ),
                Panel(
                    "Changed files",
                    query(f"cluster_files_changed{SELECTOR}", "{{instance}}"),
                    "Number of files that were changed after `cluster` wrote them.",
                ),
                Panel(
                    "Certificate expiry",
                    query(
                        "min by (instance, certificate)"
                        f" (cluster_certificate_not_after_seconds{SELECTOR} - time())"
                    ),
                    "Time until each certificate expires. `cluster up` renews a certificate in the last third"
                    " of its lifetime.",
                    "table",
                    unit="s",
                    limits=(14 * 86400, 7 * 86400),
                ),
                Panel(
                    "Uptime",
                    query(f"node_time_seconds{SELECTOR} - node_boot_time_seconds{SELECTOR}", "{{instance}}"),
                    "Time since the last boot.",
                    "number",
                    unit="s",
                ),
            ),
        ),
    ),
    (NODE,),
)
