"""Check the outline of the user's files with Prometheus rules. promtool checks the rules on the nodes."""

from pathlib import Path

from ruamel.yaml import YAML
from ruamel.yaml.error import MarkedYAMLError, YAMLError


def check_rule_file(file: Path) -> None:
    """Raise ValueError with the reason if a file is not one YAML document with the key `groups`.

    A file that has only comments is valid. Prometheus would ignore a second document without a message.
    """
    try:
        documents = list(YAML(typ="safe", pure=True).compose_all(file.read_bytes().decode("utf-8-sig")))
    except UnicodeDecodeError:
        raise ValueError("it is not UTF-8 text") from None
    except OSError as error:
        raise ValueError(error.strerror) from None
    except MarkedYAMLError as error:
        line = f"line {error.problem_mark.line + 1}: " if error.problem_mark else ""
        raise ValueError(f"{line}{error.problem}") from None
    except (YAMLError, RecursionError):
        raise ValueError("it is not valid YAML") from None
    if later := [document for document in documents[1:] if document.value]:
        raise ValueError(f"line {later[0].start_mark.line + 1}: Prometheus reads only the first YAML document")
    for document in (document for document in documents if document.value):
        if document.id != "mapping" or [key.value for key, _ in document.value] != ["groups"]:
            raise ValueError("`groups` must be its only key at the top level")
