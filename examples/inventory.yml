# The hosts and nodes for deploy.yml. See docs/install/ansible.md.
all:
  vars:
    ansible_user: root
    yoke_folder: "{{ inventory_dir }}" # has one release's packages
  hosts:
    rack:
      yoke_packages: [yoke, yoke-encoder]
      yoke_nodes:
        - id: player-1
          kind: source
          options: --from test --name "Lobby player"
        - id: sat-1
          kind: source
          options: --stream 239.10.0.5:5004
    lobby:
      yoke_packages: [yoke, yoke-screen]
      yoke_nodes:
        - id: lobby-1
          kind: screen
          options: --name "Lobby screen"
          source: player-1
    bar:
      yoke_packages: [yoke, yoke-screen]
      yoke_nodes:
        - id: bar-1
          kind: screen
          source: sat-1
