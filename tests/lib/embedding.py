"""A dashboard that tries to show one of yoke's pages in a frame."""

import case
from acceptor import HttpRequest, HttpServer

PORTS = (8080, 8081)


class Request(HttpRequest):
    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Type", "text/html")
        self.end_headers()
        self.wfile.write(b"<!doctype html><body data-dashboard>")


def can_embed(browser, url, selector):
    """Whether a new frame of the open page gets a document with that element."""
    browser.run(
        """const frame = Object.assign(document.createElement("iframe"), {src: arguments[0]});
        document.body.replaceChildren(frame);
        return new Promise((done) => { frame.onload = () => done(null); })""",
        url,
    )
    browser.command("POST", "/frame", {"id": 0})
    is_there = browser.run("return document.querySelector(arguments[0]) !== null", selector)
    browser.command("POST", "/frame", {"id": None})
    return is_there


def expect_refusal(browser, host, url):
    """`host` serves `url`. The dashboard differs from it in its port, and not in its address."""
    dashboard, widget = (f"http://{host.address}:{port}/" for port in PORTS)
    for port in PORTS:
        HttpServer(host, (host.address, port), Request)
    browser.open(dashboard)
    case.true(can_embed(browser, widget, "[data-dashboard]"), "a page of another origin that allows it is embedded")
    case.true(not can_embed(browser, url, "script[src$='page.js']"), f"{url} refuses to be embedded")
