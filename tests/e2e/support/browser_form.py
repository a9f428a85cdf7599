"""Fill in a form in headless Chromium, through its debugging protocol."""

import json
import os
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any

from .chromium import FLAGS, STORE, TIMEOUT
from .command import wait_for


@dataclass
class Tab:
    """A tab of a running browser."""

    requests: IO[bytes]
    replies: IO[bytes]
    session: str = ""
    number: int = 0

    def call(self, method: str, **params: object) -> dict[str, Any]:
        self.number += 1
        session = {"sessionId": self.session} if self.session else {}
        self.requests.write(
            json.dumps({"id": self.number, "method": method, "params": params, **session}).encode()
        )
        self.requests.write(b"\0")
        self.requests.flush()
        while True:
            text = b""
            while (byte := self.replies.read(1)) != b"\0":
                assert byte, "the browser has ended"
                text += byte
            if (reply := json.loads(text)).get("id") == self.number:
                return dict(reply.get("result", {}))

    def evaluate(self, script: str) -> Any:
        return self.call("Runtime.evaluate", expression=script).get("result", {}).get("value")

    def wait_for_text(self, text: str) -> None:
        script = "document.readyState == 'complete' && document.body.innerText"
        wait_for(f"`{text}` on the page", lambda: text in (self.evaluate(script) or ""), TIMEOUT, every=0.5)

    def open(self, address: str, text: str) -> None:
        assert "errorText" not in (reply := self.call("Page.navigate", url=address)), reply
        self.wait_for_text(text)

    def submit(self, button: str, **fields: str) -> None:
        """Type into the fields with these IDs, and click the button."""
        for name, text in fields.items():
            self.evaluate(f"{name}_field = document.getElementById('{name}'); {name}_field.select()")
            self.evaluate(f"{name}_field.focus()")
            self.call("Input.insertText", text=text)
        self.evaluate(f"document.getElementById('{button}').click()")


@contextmanager
def browser_tab(home: Path, authority: Path, host: str) -> Iterator[Tab]:
    """Provide a tab that trusts `authority`, and can reach no host but `host`."""
    (store := home / STORE).mkdir(parents=True)
    for options in (("-N", "--empty-password"), ("-A", "-n", "root", "-t", "C,,", "-i", str(authority))):
        subprocess.run(["certutil", "-d", f"sql:{store}", *options], timeout=TIMEOUT, check=True)
    flags = (*FLAGS, f"--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE {host}", f"--user-data-dir={home}/profile")
    flags = tuple(flag for flag in flags if not flag.startswith("--timeout"))
    script = 'exec chromium --remote-debugging-pipe "$@" 3<&0 4>&1 >/dev/null 2>&1'
    pipe, variables = subprocess.PIPE, {**os.environ, "HOME": str(home)}
    with subprocess.Popen(["sh", "-c", script, "sh", *flags], stdin=pipe, stdout=pipe, env=variables) as browser:
        assert browser.stdin
        assert browser.stdout
        try:
            tab = Tab(browser.stdin, browser.stdout)
            target = tab.call("Target.createTarget", url="about:blank")["targetId"]
            tab.session = tab.call("Target.attachToTarget", targetId=target, flatten=True)["sessionId"]
            yield tab
        finally:
            browser.terminate()
