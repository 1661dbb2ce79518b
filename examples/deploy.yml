# Sets up the hosts and nodes of inventory.yml. See docs/install/ansible.md.
- name: Deploy yoke
  hosts: all
  become: true
  gather_facts: false
  vars:
    ansible_pipelining: true # keeps the join token out of temporary files
    copies: /var/cache/yoke-packages
    key_file: /etc/yoke/site.psk
    interface: "{{ '--interface ' ~ yoke_interface if yoke_interface is defined else '' }}"
    nodes: "{{ yoke_nodes | default([]) }}"
    sites: "{{ groups | dict2items | selectattr('key', 'match', 'yoke_key_') | list }}"

  tasks:
    - name: Create a directory for the packages
      ansible.builtin.file:
        path: "{{ copies }}"
        state: directory
        mode: "0755"

    - name: Copy the packages
      ansible.builtin.copy:
        src: "{{ lookup('fileglob', pattern) or pattern }}"
        dest: "{{ copies }}/{{ item }}.deb"
        mode: "0644"
      vars:
        pattern: "{{ yoke_folder }}/{{ item }}_*.deb"
      loop: "{{ yoke_packages }}"

    # The apt module checks each file alone, but yoke's packages must be upgraded together.
    - name: Install the packages
      ansible.builtin.shell:
        cmd: |
          apt-get update -qq
          apt-get install -y --no-remove {% for name in yoke_packages %}./{{ name }}.deb {% endfor %}
        chdir: "{{ copies }}"
      environment:
        DEBIAN_FRONTEND: noninteractive
        LC_ALL: C
      when: not ansible_check_mode
      register: apt
      changed_when: "'Setting up' in apt.stdout"

    - name: Look for the site key
      ansible.builtin.stat:
        path: "{{ key_file }}"
        get_checksum: false
      register: key

    # A host that has not answered may have a key, and a second key would split the site.
    - name: Create the site key
      ansible.builtin.command: yoke keygen {{ interface }}
      when:
        - new_site | default(false) | bool
        - inventory_hostname == groups.all[0]
        - ansible_play_hosts | length == groups.all | length
        - groups.all | map('extract', hostvars, 'key') | selectattr('stat.exists') | list == []
      register: created

    - name: Read the key's fingerprint
      ansible.builtin.command: yoke version --psk-file {{ key_file }}
      when: key.stat.exists or created is changed
      check_mode: false
      register: version
      changed_when: false

    - name: Group the hosts by key
      ansible.builtin.group_by:
        key: yoke_{{ version.stdout | regex_search('(?m)^key .*') | replace(' ', '_') }}
      when: version is not skipped
      changed_when: false

    - name: Check that the site has a key
      ansible.builtin.fail:
        msg: >-
          No host that answered has a site key. If the site exists, include a host that has its key,
          or run "yoke join" on one. Otherwise pass "-e new_site=true" while all hosts are reachable.
      when: sites == [] and not ansible_check_mode

    - name: Check that the site has only one key
      ansible.builtin.fail:
        msg: "The hosts have different keys: {{ sites | items2dict }}"
      when: sites | length > 1

    - name: Join the site
      when: version is skipped and not ansible_check_mode
      block:
        - name: Get a token from a host that has the key
          ansible.builtin.command: yoke invite
          delegate_to: "{{ sites[0].value[0] | default(inventory_hostname) }}"
          no_log: true
          register: token
          changed_when: false

        - name: Join with the token
          ansible.builtin.command:
            cmd: yoke join {{ interface }}
            stdin: "{{ token.stdout }}"
          no_log: true
      rescue:
        - name: Show the error that no_log has hidden
          ansible.builtin.fail:
            msg: "{{ ansible_failed_result.stderr | default('cannot run yoke') }}"

    # Exit status 75 means that the node is saved but not working yet, as with an unplugged camera.
    - name: Change the existing nodes
      ansible.builtin.command:
        cmd: yoke change {{ item.id }} {{ item.options }} {{ '--dry-run' if ansible_check_mode else '' }}
        removes: /etc/yoke/{{ item.id }}.json
      loop: "{{ nodes }}"
      when: item.options is defined
      check_mode: false
      register: change
      changed_when: change.stdout != '' and change.stdout is not match('unchanged|skipped')
      failed_when: change.rc not in [0, 75]

    - name: Add the new nodes
      ansible.builtin.command:
        cmd: yoke add {{ item.kind }} {{ item.id }} {{ item.options | default('') }}
        creates: /etc/yoke/{{ item.id }}.json
      loop: "{{ nodes }}"
      register: add
      failed_when: add.rc not in [0, 75]

    - name: Show the warnings about the nodes
      ansible.builtin.debug:
        msg: "{{ item.stderr_lines + (item.stdout_lines if item.rc == 75 else []) }}"
      loop: "{{ (change.results + add.results) | selectattr('stderr', 'defined') | list }}"
      loop_control:
        label: "{{ item.item.id }}"
      when: item.stderr != '' or item.rc == 75

    - name: Pair the screens
      tags: pair
      block:
        - name: Read the pairings
          ansible.builtin.command:
            cmd: yoke list --json
            removes: "{{ key_file }}"
          when: nodes | selectattr('source', 'defined') | list != []
          check_mode: false
          register: listed
          changed_when: false

        - name: Pair the screens that have another source
          ansible.builtin.command:
            cmd: yoke pair {{ item.id }} {{ item.source }}
            removes: /etc/yoke/{{ item.id }}.json # lets --check report the change
          vars:
            rows: "{{ listed.stdout_lines | select('match', '{') | map('from_json') | selectattr('id', 'defined') }}"
          loop: "{{ nodes | selectattr('source', 'defined') | list }}"
          when: item.source not in rows | selectattr('id', '==', item.id) | map(attribute='pairing.producer')
