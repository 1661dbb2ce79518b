"""GStreamer's RTSP server on port 8554. Needs Debian's Python, which has the bindings.

rtsp_server.py [--login USER:PASSWORD] [--transport tcp|udp] [--certificate FILE.pem] PATH=PIPELINE ...
"""

import argparse

import gi

gi.require_versions({"Gst": "1.0", "GstRtsp": "1.0", "GstRtspServer": "1.0"})
from gi.repository import Gio, GLib, Gst, GstRtsp, GstRtspServer  # noqa: E402


def digest_auth(login):
    token = GstRtspServer.RTSPToken()
    token.set_string("media.factory.role", "viewer")
    auth = GstRtspServer.RTSPAuth()
    auth.set_supported_methods(GstRtsp.RTSPAuthMethod.DIGEST)
    auth.add_digest(*login.split(":", 1), token)
    return auth


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--login")
    parser.add_argument("--transport")
    parser.add_argument("--certificate", help="needs --login; its key is in FILE.key")
    parser.add_argument("mounts", nargs="+")
    options = parser.parse_args()
    Gst.init(None)
    server = GstRtspServer.RTSPServer()
    server.get_thread_pool().set_max_threads(-1)
    if options.login:
        server.set_auth(digest_auth(options.login))
    if options.certificate:
        key = options.certificate.removesuffix(".pem") + ".key"
        server.get_auth().set_tls_certificate(Gio.TlsCertificate.new_from_files(options.certificate, key))
    for mount in options.mounts:
        path, pipeline = mount.split("=", 1)
        factory = GstRtspServer.RTSPMediaFactory()
        factory.set_launch(f"( {pipeline} )")
        factory.add_role_from_structure(
            Gst.Structure.new_from_string("viewer, media.factory.access=true, media.factory.construct=true")
        )
        if options.transport:
            factory.set_protocols(getattr(GstRtsp.RTSPLowerTrans, options.transport.upper()))
        server.get_mount_points().add_factory(path, factory)
    if not server.attach(None):
        raise SystemExit("cannot listen")
    print("listening", flush=True)
    GLib.MainLoop().run()


if __name__ == "__main__":
    main()
