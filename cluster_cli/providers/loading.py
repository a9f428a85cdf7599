"""Load a provider's code. It is imported only when it is used, because its libraries may be slow or missing."""

from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from pkgutil import resolve_name

from cluster_cli.providers.interface import Check, Provider
from cluster_cli.providers.traits import CONTAINERS, PROVIDERS, Traits
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.model import Topology


def provider_class(traits: Traits) -> type[Provider]:
    """Import and return the class that acts for a provider."""
    implementation: type[Provider] = resolve_name(traits.implementation)
    return implementation


def open_provider(workspace: Workspace) -> Provider:
    """Return the cluster's provider. Raises ClusterError if it cannot be used on this machine."""
    return provider_class(workspace.topology.traits)(workspace)


def provider_checks(topology: Topology | None, name: str | None) -> list[Check]:
    """Check this machine for the provider `name`, otherwise for the topology's provider, otherwise for labs."""
    name = name or (topology.provider if topology else None)
    return provider_class(PROVIDERS[name] if name else CONTAINERS).checks(name)


def package_mirrors(release: str) -> tuple[Sequence[str], Mapping[str, str]]:
    """Return this machine's package sources for a release of Debian, and the settings that they need."""
    from cluster_cli.providers.containers.image import make_recipe

    recipe = make_recipe(suite=release)
    return recipe.sources, recipe.apt_options


def lab_image_kinds(topology: Topology) -> list[str]:
    """Return the kinds of images that the nodes of a lab need."""
    from cluster_cli.providers.containers.workspace_lab import recipes_by_kind

    return list(recipes_by_kind(topology))


def save_lab_images(workspace: Workspace, root: Path, notify: Callable[[str], None]) -> dict[str, str]:
    """Write the images of a lab into the directory of a bundle. Return their names by kind."""
    from cluster_cli.providers.containers import bundled_images, workspace_lab

    engine, recipes = workspace_lab.open_lab(workspace).engine, workspace_lab.recipes_by_kind(workspace.topology)
    return {
        kind: bundled_images.save(engine, recipe, root, notify, for_guest=for_guest)
        for kind, (recipe, for_guest) in recipes.items()
    }
