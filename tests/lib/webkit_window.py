"""webkit_window.py FOLDER: a browser for WebKitWebDriver that saves downloads there. MiniBrowser asks in a dialog."""

import sys

import gi

gi.require_version("Gtk", "3.0")
gi.require_version("WebKit2", "4.1")
from gi.repository import GLib, Gtk, WebKit2  # noqa: E402


def choose_destination(download, name):
    download.set_destination(GLib.filename_to_uri(f"{sys.argv[1]}/{name}"))
    return True


def open_window(_session):
    view = WebKit2.WebView(web_context=context, is_controlled_by_automation=True)
    window = Gtk.Window(child=view)
    monitor = window.get_display().get_monitor(0).get_geometry()
    window.set_default_size(monitor.width, monitor.height)
    window.show_all()
    view.connect("close", Gtk.main_quit)  # the driver does not always end its browser
    return view


def start_session(_context, session):
    session.set_application_info(WebKit2.ApplicationInfo())
    session.connect("create-web-view", open_window)


context = WebKit2.WebContext.new_ephemeral()
context.set_automation_allowed(True)
context.connect("automation-started", start_session)
context.connect("download-started", lambda _, download: download.connect("decide-destination", choose_destination))
Gtk.main()
