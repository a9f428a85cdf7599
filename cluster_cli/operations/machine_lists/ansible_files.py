"""Load the files of an inventory with Ansible's own code. Importing this module imports Ansible, which is slow."""

from pathlib import Path
from typing import Any

from ansible import constants
from ansible.errors import AnsibleError
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultSecretsContext, get_file_vault_secret, is_encrypted

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.text import decode
from cluster_cli.operations.machine_lists.limits import check_yaml_size, limited_host_ranges
from cluster_cli.operations.machine_lists.notes import Report

DEFAULT_PLUGINS = ("host_list", "script", "auto", "yaml", "ini", "toml")  # Ansible's defaults
VAULT_HINT = "set ANSIBLE_VAULT_PASSWORD_FILE, or `vault_password_file` in ansible.cfg"


class Loader(DataLoader):  # type: ignore[misc]
    """Reads files as Windows saves them, and treats files that it cannot decrypt as empty."""

    def __init__(self) -> None:
        super().__init__()
        self.checked: set[str] = set()
        self.skipped: dict[str, None] = {}

    def _get_file_contents(self, file_name: str) -> tuple[bytes, bool]:
        try:
            content, may_show = super()._get_file_contents(file_name)
        except AnsibleError:
            if not Path(file_name).is_file() or not is_encrypted(Path(file_name).read_bytes()[:100]):
                raise
            self.skipped[str(file_name)] = None
            return b"", True
        return decode(content, "replace").encode(), may_show

    def load_from_file(self, file_name: str, *args: Any, **kwargs: Any) -> Any:
        """Return the data in a YAML or JSON file. Raises TooLarge if it expands to too much."""
        if file_name not in self.checked:
            self.checked.add(file_name)
            check_yaml_size(file_name, self._get_file_contents(file_name)[0].decode(errors="replace"))
        return super().load_from_file(file_name, *args, **kwargs)


class Inventory(InventoryManager):  # type: ignore[misc]
    """Remembers the files that no parser accepts. Ansible keeps the hosts above the faulty line of such a file."""

    def __init__(self, loader: Loader, path: Path) -> None:
        self.unparsed: list[str] = []
        super().__init__(loader=loader, sources=[str(path.absolute())])

    def parse_source(self, source: str, cache: bool = False) -> bool:
        """Parse a file or a directory, and return whether that succeeded."""
        parsed = bool(super().parse_source(source, cache=cache))
        if not parsed and not Path(source).is_dir():
            self.unparsed.append(source)
        return parsed


def load_inventory(path: Path, report: Report) -> tuple[Loader, Inventory]:
    """Return the parsed inventory with its loader. Raises ClusterError if `path` is a file that cannot be read."""
    own = (*DEFAULT_PLUGINS, "cluster.core.topology")  # this project's ansible.cfg omits some defaults
    constants.INVENTORY_ENABLED = [*DEFAULT_PLUGINS, *(n for n in constants.INVENTORY_ENABLED if n not in own)]
    loader = Loader()
    use_vault_passwords(loader, report)
    with limited_host_ranges():
        inventory = Inventory(loader, path)
    if not path.is_dir() and any(path.samefile(name) for name in loader.skipped):
        raise ClusterError(f"{path} cannot be decrypted", hint=VAULT_HINT, code=Exit.USAGE)
    if not path.is_dir() and inventory.unparsed:
        raise ClusterError(
            f"Ansible cannot read {path}",
            why="see its warnings above",
            hint=f"try: ansible-inventory -i {path} --list",
            code=Exit.USAGE,
        )
    for name in inventory.unparsed:
        if name not in loader.skipped:
            report(f"{name}: Ansible cannot read all of this file, so machines or settings may be missing")
    return loader, inventory


def use_vault_passwords(loader: Loader, report: Report) -> None:
    """Give the loader the passwords that Ansible's settings name. It never prompts for one."""
    setting = constants.config.get_config_value
    sources = [*(setting("DEFAULT_VAULT_IDENTITY_LIST") or ()), setting("DEFAULT_VAULT_PASSWORD_FILE")]
    secrets = []
    for source in filter(None, sources):
        label, _, file = source.partition("@") if source != sources[-1] and "@" in source else ("", "", source)
        try:
            secret = get_file_vault_secret(filename=file, vault_id=label or None, loader=loader)
            secret.load()
            secrets.append((label or setting("DEFAULT_VAULT_IDENTITY"), secret))
        except (AnsibleError, OSError) as error:
            report(f"{file}: this vault password is not used: {error}")
    loader.set_vault_secrets(secrets)
    # Values with the tag !vault are decrypted with the passwords of this context, which can be set only once.
    if context := VaultSecretsContext.current(optional=True):
        context.secrets = secrets
    else:
        VaultSecretsContext.initialize(VaultSecretsContext(secrets))
