"""Write metrics in Prometheus's text format, for the node exporter."""

from collections.abc import Iterable, Iterator, Mapping

from cluster_node.base.files import write_atomically

Sample = tuple[str, Mapping[str, object], object]  # the metric's name without its prefix, the labels and the value
ESCAPES = str.maketrans({"\\": r"\\", '"': r"\"", "\n": r"\n"})


def metric_lines(prefix: str, samples: Iterable[Sample], texts: Mapping[str, str] | None = None) -> Iterator[str]:
    """Yield the lines, grouped by metric. A sample whose value is None is left out.

    Args:
        texts: The help text of each metric. Give none if several files of a node can have the same metric.
    """
    by_name: dict[str, list[str]] = {}
    for name, labels, value in samples:
        if value is not None:
            pairs = ",".join(f'{key}="{str(label).translate(ESCAPES)}"' for key, label in labels.items())
            number = int(value) if isinstance(value, bool) else value
            by_name.setdefault(name, []).append(f"{prefix}_{name}{pairs and f'{{{pairs}}}'} {number}\n")
    for name, lines in by_name.items():
        if texts:
            yield f"# HELP {prefix}_{name} {texts[name]}\n"
            yield f"# TYPE {prefix}_{name} {'counter' if name.endswith('_total') else 'gauge'}\n"
        yield from lines


def write_samples(
    path: str,
    prefix: str,
    samples: Iterable[Sample],
    texts: Mapping[str, str] | None = None,
    *,
    durable: bool = False,
) -> None:
    """Replace a file of metrics. Only one that outlives a boot needs to be `durable`."""
    write_atomically(path, "".join(metric_lines(prefix, samples, texts)), durable=durable)
