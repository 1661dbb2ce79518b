# The control server with previews; see docs/install/containers.md.
x-common: &common
  image: localhost/yoke
  network_mode: host  # multicast does not cross a container bridge
  env_file: zone.env  # TZ, the name of the site's time zone
  read_only: true
  cap_drop: [ALL]
  restart: always  # Podman starts no other containers after a boot
  stop_grace_period: 20s

services:
  control:
    <<: *common
    tmpfs:
      - /run/yoke-control:mode=1777
    volumes:
      - site:/etc/yoke
      - tls:/etc/yoke-control
      - data:/var/lib/yoke-control
      - previews:/var/lib/yoke-preview

  # It decodes untrusted video, so it gets neither the site key nor the database.
  preview:
    <<: *common
    user: yoke-preview
    entrypoint: /usr/libexec/yoke/yoke-preview
    volumes:
      - previews:/var/lib/yoke-preview

volumes:
  site:
  tls:
  data:
  previews:
