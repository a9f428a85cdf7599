"""Draw a cluster: its groups of nodes, and the links between them."""

from cluster_cli.render.drawing.mermaid import mermaid
from cluster_cli.render.drawing.svg import PHONE_WIDTH, svg
from cluster_cli.render.drawing.views import NodeView, Picture

__all__ = ["PHONE_WIDTH", "NodeView", "Picture", "mermaid", "svg"]
