"""Save the images of a lab for a bundle, and load them from one."""

import tempfile
from collections.abc import Callable
from pathlib import Path

from cluster_cli.base.bundle_file import open_bundle
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.paths import cache_dir
from cluster_cli.platforms import PLATFORMS
from cluster_cli.providers.containers import image
from cluster_cli.providers.containers.engine import Engine
from cluster_cli.providers.containers.guests import image as guest_image
from cluster_cli.providers.containers.recipe import Recipe

SECONDS = 900


def member_of(reference: str) -> str:
    """Return the name of an image's file in a bundle."""
    return f"images/{reference.rpartition(':')[2]}.tar"


def kind_of(recipe: Recipe, *, for_guest: bool) -> str:
    """Return the key of an image in a bundle."""
    return f"{recipe.kind}+kernel" if for_guest else recipe.kind


def save(engine: Engine, recipe: Recipe, root: Path, notify: Callable[[str], None], *, for_guest: bool) -> str:
    """Write a recipe's image, or that for its guests, below `root`. Return its name there.

    That name depends on the content, because one recipe gives other versions on another day.
    """
    built = image.ensure_image(engine, recipe, notify)
    if for_guest:
        built = guest_image.ensure_image(engine, built, PLATFORMS[recipe.suite], notify)
    identity = engine.run("image", "inspect", "--format", "{{.Id}}", built).strip().rpartition(":")[2]
    reference = f"localhost/cluster-bundled:{identity[:12]}"
    (target := root / member_of(reference)).parent.mkdir(exist_ok=True)
    target.touch()  # so that it belongs to this user, even if the engine runs with sudo
    notify(f"saving the node image: {kind_of(recipe, for_guest=for_guest)}")
    is_known = engine.has_image(reference)
    engine.run("tag", built, reference)
    try:
        engine.run("save", "--output", str(target), reference, timeout=SECONDS)
    finally:
        if not is_known:
            engine.run_unchecked("rmi", reference)  # only the name
    return reference


def load(engine: Engine, path: Path, kind: str, notify: Callable[[str], None]) -> str:
    """Return the name of the bundle's image of a kind, and load it if the engine lacks it."""
    bundle = open_bundle(path)
    if not (reference := bundle.contents["images"].get(kind)):
        hint = "run `cluster bundle` with a topology whose nodes have this release"
        raise ClusterError(f"the bundle lacks the lab image {kind}", where=str(path), hint=hint, code=Exit.USAGE)
    if not engine.has_image(reference):
        notify("loading the node image from the bundle")
        with tempfile.TemporaryDirectory(dir=cache_dir()) as work:
            bundle.extract(member_of(reference), Path(work, "image.tar"))
            engine.run("load", "--input", f"{work}/image.tar", timeout=SECONDS)
    return reference
