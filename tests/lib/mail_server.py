"""Debian's aiosmtpd, by default on a host's loopback interface. It runs in Debian's Python, as a process of the lab."""

import asyncio
import email
import email.policy
import itertools
import json
import os
import pathlib
import ssl
import subprocess
import sys

USER, PASSWORD = "yoke@bar.example", "correct horse:\u00e4"  # noqa: S105
PORTS = {"starttls": 587, "implicit": 465, "plain": 25}


class MailServer:
    """Listens on all PORTS, with a certificate for `name`."""

    def __init__(self, host, address="127.0.0.1", name="localhost"):
        import case
        import servers

        if subprocess.run([servers.PYTHON, "-c", "import aiosmtpd"], capture_output=True, check=False).returncode != 0:
            raise case.Skip("python3-aiosmtpd is not installed; run tools/deps venue-test")
        self.folder = host.lab.dir / f"mail-{host.name}"
        self.folder.mkdir()
        self.certificate, _ = servers.make_issued_certificate(
            self.folder / "server.crt", name
        )  # the issuer, without its root
        self.password_file = host.lab.agent_dir / "mail.password"
        self.password_file.write_text(f"{PASSWORD}\r\n", encoding="utf-8-sig")  # as Notepad saves it
        self.password_file.chmod(0o600)
        self.behave()
        self.process = host.spawn(self.folder.name, [servers.PYTHON, "-Bu", __file__, self.folder, address])
        self.process.wait_log("listening")

    def settings(self, **more):
        """For alerts.mail; None removes a member."""
        settings = {
            "host": "localhost",
            "user": USER,
            "password_file": str(self.password_file),
            "from": USER,
            "to": ["owner@bar.example", "av@installer.example"],
            "ca_file": str(self.certificate),
            **more,
        }
        return {name: value for name, value in settings.items() if value is not None}

    def behave(self, **replies):
        """By command or by recipient: a reply, or "stall". `without`: login mechanisms that it does not offer."""
        (self.folder / "next").write_text(json.dumps(replies))
        os.replace(self.folder / "next", self.folder / "replies.json")

    def mails(self):
        """(envelope, parsed mail) of each."""
        saved = [json.loads(path.read_text()) for path in sorted(self.folder.glob("*.mail"))]
        return [
            (one, email.message_from_bytes(one["content"].encode("ascii"), policy=email.policy.strict)) for one in saved
        ]


class Handler:
    def __init__(self, folder):
        self.folder = folder
        self.numbers = itertools.count()

    def replies(self):
        return json.loads((self.folder / "replies.json").read_text())

    async def reply(self, to):
        reply = self.replies().get(to)
        if reply == "stall":
            print(f"stalling at {to}")
            await asyncio.Event().wait()
        return reply

    async def handle_MAIL(self, server, session, envelope, address, options):
        envelope.mail_from = address
        return await self.reply("MAIL") or "250 OK"

    async def handle_RCPT(self, server, session, envelope, address, options):
        if not (reply := await self.reply(address)):
            envelope.rcpt_tos.append(address)
        return reply or "250 OK"

    async def handle_DATA(self, server, session, envelope):
        if not (reply := await self.reply("DATA")):
            (self.folder / "new").write_text(
                json.dumps(
                    {
                        "from": envelope.mail_from,
                        "to": envelope.rcpt_tos,
                        "content": envelope.content.decode("ascii"),
                        "helo": session.host_name,
                        "login": session.auth_data,
                        "tls": server.transport.get_extra_info("cipher") is not None,
                    }
                )
            )
            os.replace(self.folder / "new", self.folder / f"{next(self.numbers):04}.mail")
        return reply or "250 OK"

    async def handle_QUIT(self, server, session, envelope):
        return await self.reply("QUIT") or "221 Bye"


async def serve(folder, address):
    from aiosmtpd.smtp import SMTP, AuthResult

    handler = Handler(folder)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(folder / "server.crt", folder / "server.key")

    def authenticate(server, session, envelope, mechanism, login):
        print(f"login with {mechanism}")
        reply = handler.replies().get("AUTH")
        is_right = (login.login.decode(), login.password.decode()) == (USER, PASSWORD)
        return AuthResult(success=is_right and not reply, handled=False, message=reply, auth_data=mechanism)

    for kind, port in PORTS.items():
        await asyncio.get_running_loop().create_server(
            lambda kind=kind: SMTP(
                handler,
                hostname="localhost",
                tls_context=context if kind == "starttls" else None,
                authenticator=authenticate,
                auth_require_tls=False,
                auth_exclude_mechanism=handler.replies().get("without"),
            ),
            address,
            port,
            ssl=context if kind == "implicit" else None,
        )
    print("listening")
    await asyncio.Event().wait()


if __name__ == "__main__":
    asyncio.run(serve(pathlib.Path(sys.argv[1]), sys.argv[2]))
