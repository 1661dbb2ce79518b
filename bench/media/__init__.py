"""The benchmark of the media path; see __main__.py."""
