"""Tests which servers the client trusts, and how it names itself."""

import re
import subprocess
from tempfile import TemporaryDirectory

from fakes import GROUP, ROOT, SHORT, GroupTest

from igra_client import Unavailable


class ConnectionTest(GroupTest):
    def test_requests_name_the_package_and_its_version(self) -> None:
        (version,) = re.findall('\nversion = "(.*)"', (ROOT / "clients/python/pyproject.toml").read_text())
        self.alpha.on("/v1/events", {"event": "e"})

        self.client().pay("rent", GROUP.address, 1)

        self.assertEqual(self.agents, {f"igra-client-python/{version}"})

    def test_a_simple_private_ca_is_trusted_only_for_what_it_has_issued(self) -> None:
        self.alpha.on("/v1/events", {"event": "e"})
        with TemporaryDirectory() as folder:
            subprocess.run(["sh", ROOT / "clients/test-certificates.sh"], cwd=folder, check=True, capture_output=True)

            def pay(server: str, ca: str) -> None:
                url = self.serve(self.alpha, pem=f"{folder}/{server}.pem")
                self.trusting([url], ca_file=f"{folder}/{ca}.crt", timeout=SHORT).pay("rent", GROUP.address, 1)

            pay("leaf", "root")
            pay("leaf", "middle")
            for server, ca in [("leaf", "other"), ("misnamed", "root"), ("forged", "root")]:
                self.assertRaisesRegex(Unavailable, "CERTIFICATE_VERIFY_FAILED", pay, server, ca)
        self.assertEqual(len(self.alpha.requests), 2)
