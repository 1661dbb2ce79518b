# What goes to a host: installed files and packages.

SHAREDIR ?= $(PREFIX)/share/yoke
# systemd looks below /usr/local too.
UNITDIR ?= $(PREFIX)/lib/systemd/system
SYSUSERSDIR ?= $(PREFIX)/lib/sysusers.d
TMPFILESDIR ?= $(PREFIX)/lib/tmpfiles.d
SYSCTLDIR ?= $(PREFIX)/lib/sysctl.d
# The agent's unit names this file. A bare name lets /etc/tmpfiles.d override it, but works only in the search path.
TMPFILES_CONF = $(if $(filter $(addsuffix /tmpfiles.d,/etc /lib /usr/lib /usr/local/lib),$(TMPFILESDIR)),,$(TMPFILESDIR)/)yoke.conf

ZSHDIR ?= $(PREFIX)/share/zsh/site-functions
DOCDIR ?= $(PREFIX)/share/doc/yoke
MANDIR ?= $(PREFIX)/share/man
# Xorg reads it only with PREFIX=/usr.
XORGDIR ?= $(PREFIX)/share/X11/xorg.conf.d

SCREEN_MANUAL := docs/man/yoke-screen.8
CONTROL_MANUAL := docs/man/yoke-control.8
MANUALS := $(filter-out $(SCREEN_MANUAL) $(CONTROL_MANUAL) docs/man/yoke-box.8 docs/man/yoke-relay.8 docs/man/yoke-gateway.8 docs/man/yoke-preview.8 docs/man/yoke-web.8,$(wildcard docs/man/*.[1578]))
UNITS := systemd/yoke-agent@.service systemd/yoke-appliances.service systemd/yoke-snoop.service
CONTROL_UNITS := $(wildcard systemd/yoke-control*)
BOX_UNITS := $(wildcard systemd/yoke-box*)
DROP_INS := $(wildcard systemd/drop-ins/*.conf)
SWITCH_VERBS := undo preset salvo lock link unlink log account schedule alert adopt previews
BOX_DROP_INS := $(addsuffix .service.d/yoke-box.conf,yoke-agent@ yoke-screen@ yoke-appliances)
DOCS := *.md docs/*.md docs/*/*.md docs/pictures/*.png docs/pictures/*.svg
INSTALL_STEPS = $(if $(DESTDIR),,tools/install-steps '$(BINDIR)' '$(UNITDIR)' '$(SYSUSERSDIR)' '$(TMPFILESDIR)' '$(SYSCTLDIR)')

.PHONY: install install-agent install-agent-programs install-box install-control install-relay install-screen install-encoder install-programs install-units install-manuals install-docs install-completions

# Screen, encoder, gateway, previews and web pages go where they were built.
install: install-control install-relay install-programs install-units install-manuals install-docs install-completions $(if $(wildcard $(BUILD)/yoke-player.so),install-screen install-box) $(if $(wildcard $(BUILD)/yoke-encoder),install-encoder) $(if $(wildcard $(BUILD)/yoke-gateway),install-gateway) $(if $(wildcard $(BUILD)/yoke-preview),install-preview) $(if $(wildcard $(BUILD)/yoke-web),install-web) ## build: install to PREFIX (default: /usr/local), under DESTDIR if set
	$(Q)$(INSTALL_STEPS)

install-agent: install-agent-programs install-units install-manuals install-completions ## build: install only the agent, the tools and the snooper
	$(Q)$(INSTALL_STEPS)

install-agent-programs: agent-programs
	$(Q)install -D -t '$(DESTDIR)$(BINDIR)' $(BUILD)/yoke
	$(Q)install -D -t '$(DESTDIR)$(LIBEXECDIR)' $(AGENT_PROGRAMS)
	$(Q)install -D -t '$(DESTDIR)$(SHAREDIR)/switchers' examples/switchers/*
	$(Q)install -D -t '$(DESTDIR)$(SHAREDIR)/recipes' examples/recipes/*
	$(Q)install -D -m 644 -t '$(DESTDIR)$(SHAREDIR)/examples' examples/*.json examples/*.yml

install-programs: programs install-agent-programs
	$(Q)install $(SETUP_PROGRAMS) '$(DESTDIR)$(LIBEXECDIR)'
	$(Q)$(if $(MODULES),install -m 644 $(filter-out %/yoke-tar.so,$(MODULES)) '$(DESTDIR)$(LIBEXECDIR)')

install-screen: programs $(BUILD)/yoke-player.so
	$(Q)install -d '$(DESTDIR)$(LIBEXECDIR)' '$(DESTDIR)$(UNITDIR)'
	$(Q)install $(BUILD)/yoke-screen '$(DESTDIR)$(LIBEXECDIR)'
	$(Q)install -m 644 $(BUILD)/yoke-player.so '$(DESTDIR)$(LIBEXECDIR)'
	$(Q)sed 's,/usr/bin/yoke,$(BINDIR)/yoke,' systemd/yoke-screen@.service >'$(DESTDIR)$(UNITDIR)/yoke-screen@.service'
	$(Q)chmod 644 '$(DESTDIR)$(UNITDIR)/yoke-screen@.service'
	$(Q)install -m 644 systemd/yoke-x.service '$(DESTDIR)$(UNITDIR)'
	$(Q)install -D -m 644 systemd/xorg-vc4.conf '$(DESTDIR)$(XORGDIR)/20-yoke-vc4.conf'
	$(Q)install -D -m 644 systemd/sysusers-screen.conf '$(DESTDIR)$(SYSUSERSDIR)/yoke-screen.conf'
	$(Q)install -D -m 644 $(SCREEN_MANUAL) '$(DESTDIR)$(MANDIR)/man8/yoke-screen.8'

install-control: programs
	$(Q)install -D $(BUILD)/yoke-control '$(DESTDIR)$(LIBEXECDIR)/yoke-control'
	$(Q)install -m 644 $(BUILD)/yoke-tar.so '$(DESTDIR)$(LIBEXECDIR)'
	$(Q)install -D -m 644 -t '$(DESTDIR)$(UNITDIR)' $(CONTROL_UNITS)
	$(Q)cd '$(DESTDIR)$(UNITDIR)' && sed -i 's,/usr/bin/yoke,$(BINDIR)/yoke,' $(notdir $(CONTROL_UNITS))
	$(Q)install -D -m 644 systemd/sysusers-control.conf '$(DESTDIR)$(SYSUSERSDIR)/yoke-control.conf'
	$(Q)install -D -m 644 $(CONTROL_MANUAL) '$(DESTDIR)$(MANDIR)/man8/yoke-control.8'

install-relay: programs
	$(Q)install -D $(BUILD)/yoke-relay '$(DESTDIR)$(LIBEXECDIR)/yoke-relay'
	$(Q)install -D -m 644 systemd/yoke-relay.service '$(DESTDIR)$(UNITDIR)/yoke-relay.service'
	$(Q)sed -i 's,/usr/bin/yoke,$(BINDIR)/yoke,' '$(DESTDIR)$(UNITDIR)/yoke-relay.service'
	$(Q)install -D -m 644 docs/man/yoke-relay.8 '$(DESTDIR)$(MANDIR)/man8/yoke-relay.8'

install-box: programs
	$(Q)install -D $(BUILD)/yoke-box '$(DESTDIR)$(LIBEXECDIR)/yoke-box'
	$(Q)install -D -m 644 -t '$(DESTDIR)$(UNITDIR)' $(BOX_UNITS)
	$(Q)cd '$(DESTDIR)$(UNITDIR)' && sed -i 's,/usr/bin/yoke,$(BINDIR)/yoke,' $(notdir $(BOX_UNITS))
	$(Q)for file in $(BOX_DROP_INS); do \
	    install -D -m 644 systemd/after-box-prepare.conf '$(DESTDIR)$(UNITDIR)'/$$file || exit; \
	done
	$(Q)install -D -m 644 systemd/sysusers-box.conf '$(DESTDIR)$(SYSUSERSDIR)/yoke-box.conf'
	$(Q)install -D -m 644 docs/man/yoke-box.8 '$(DESTDIR)$(MANDIR)/man8/yoke-box.8'

install-encoder: $(BUILD)/yoke-encoder
	$(Q)install -d '$(DESTDIR)$(LIBEXECDIR)'
	$(Q)install $< '$(DESTDIR)$(LIBEXECDIR)'

install-units:
	$(Q)install -d '$(DESTDIR)$(UNITDIR)' '$(DESTDIR)$(SYSUSERSDIR)' '$(DESTDIR)$(TMPFILESDIR)' '$(DESTDIR)$(SHAREDIR)/drop-ins'
	$(Q)for unit in $(UNITS); do \
	    sed 's,/usr/bin/yoke,$(BINDIR)/yoke,; s,--create yoke.conf,--create $(TMPFILES_CONF),' "$$unit" >'$(DESTDIR)$(UNITDIR)'/"$${unit##*/}" && \
	    chmod 644 '$(DESTDIR)$(UNITDIR)'/"$${unit##*/}" || exit; \
	done
	$(Q)install -m 644 systemd/sysusers.conf '$(DESTDIR)$(SYSUSERSDIR)/yoke.conf'
	$(Q)install -m 644 systemd/tmpfiles.conf '$(DESTDIR)$(TMPFILESDIR)/yoke.conf'
	$(Q)install -D -m 644 systemd/sysctl.conf '$(DESTDIR)$(SYSCTLDIR)/00-yoke.conf'
	$(Q)install -m 644 $(DROP_INS) '$(DESTDIR)$(SHAREDIR)/drop-ins'

install-manuals:
	$(Q)for page in $(MANUALS); do \
	    install -D -m 644 "$$page" '$(DESTDIR)$(MANDIR)'/man"$${page##*.}/$${page##*/}" || exit; \
	done
	$(Q)ln -sf yoke-pair.1 '$(DESTDIR)$(MANDIR)/man1/yoke-unpair.1'
	$(Q)for verb in $(SWITCH_VERBS); do ln -sf yoke-switch.1 '$(DESTDIR)$(MANDIR)'/man1/yoke-$$verb.1 || exit; done

# The layout is that of the source tree, so that relative links work.
install-docs:
	$(Q)for file in $(DOCS); do \
	    install -D -m 644 "$$file" '$(DESTDIR)$(DOCDIR)'/"$$file" || exit; \
	done

# Where each shell looks by itself.
install-completions:
	$(Q)install -D -m 644 completions/yoke.bash '$(DESTDIR)$(PREFIX)/share/bash-completion/completions/yoke'
	$(Q)install -D -m 644 completions/_yoke '$(DESTDIR)$(ZSHDIR)/_yoke'
	$(Q)install -D -m 644 completions/yoke.fish '$(DESTDIR)$(PREFIX)/share/fish/vendor_completions.d/yoke.fish'

# installed FOLDER,NAMES: their paths, quoted for the shell.
installed = $(foreach name,$(2),'$(DESTDIR)$(1)/$(name)')
file_names = $(notdir $(wildcard $(1)))

.PHONY: uninstall
uninstall: ## build: remove what the install targets put in PREFIX; keeps configuration, state and packages
	$(Q)tools/uninstall \
	    $(call installed,$(BINDIR),yoke) \
	    $(call installed,$(LIBEXECDIR),$(filter yoke-%,$(notdir $(PROGRAMS) $(MODULES)))) \
	    $(call installed,$(LIBEXECDIR),yoke-player.so yoke-encoder yoke-gateway yoke-preview yoke-web) \
	    $(call installed,$(SHAREDIR),$(DROP_INS:systemd/%=%) $(wildcard examples/*.json examples/*.yml)) \
	    $(call installed,$(SHAREDIR)/switchers,$(call file_names,examples/switchers/*)) \
	    $(call installed,$(SHAREDIR)/recipes,$(call file_names,examples/recipes/*)) \
	    $(call installed,$(UNITDIR),$(call file_names,systemd/yoke-*) $(BOX_DROP_INS)) \
	    $(call installed,$(SYSUSERSDIR),$(subst sysusers,yoke,$(call file_names,systemd/sysusers*))) \
	    $(call installed,$(TMPFILESDIR),yoke.conf) \
	    $(call installed,$(SYSCTLDIR),00-yoke.conf) \
	    $(call installed,$(XORGDIR),20-yoke-vc4.conf) \
	    $(foreach section,1 5 7 8,$(call installed,$(MANDIR)/man$(section),$(call file_names,docs/man/*.$(section)))) \
	    $(call installed,$(MANDIR)/man1,$(patsubst %,yoke-%.1,unpair $(SWITCH_VERBS))) \
	    $(call installed,$(DOCDIR),$(wildcard $(DOCS))) \
	    $(call installed,$(ZSHDIR),_yoke) \
	    $(call installed,$(PREFIX)/share,bash-completion/completions/yoke fish/vendor_completions.d/yoke.fish)

.PHONY: gen-man
gen-man: programs ## maintenance: regenerate the man pages from --help and the configuration reference
	$(Q)BUILD=$(BUILD) tools/gen-man

DEB := $(BUILD)/deb
# What belongs to the source: what git knows, or all of an unpacked archive.
SOURCE_FILES = $(if $(wildcard .git),git ls-files -z,find . -path ./build -prune -o -type f ! -name $(notdir $(IMAGE_KEY)) -print0)
# The project has no mail host.
NO_MAIL := bogus-mail-host,bogus-mail-host-in-debian-changelog

# Only the command line counts, because other tools set ARCH in the environment.
given = $(if $(filter command,$(origin $(1))),$($(1)))
HAS_PLATFORM = $(call given,DEBIAN)$(call given,ARCH)
DEB_DEBIAN = $(or $(call given,DEBIAN),$(shell cut -d . -f 1 /etc/debian_version))
DEB_ARCH = $(or $(call given,ARCH),amd64)

.PHONY: deb

# dpkg-buildpackage runs one job per core; DEB_BUILD_OPTIONS=parallel=N overrides that.
deb: ## build: build Debian packages in build/deb; with WERROR=1, lintian warnings are errors [DEBIAN=12|13 ARCH=amd64|arm64: for that platform, in build/packages; needs root]
ifneq ($(and $(HAS_PLATFORM),$(filter deb,$(MAKECMDGOALS))),)
	$(Q)tools/deps roots
	$(Q)$(SOURCE_FILES) | COMMIT=$(COMMIT) tools/release/packages '$(DEB_DEBIAN)' '$(DEB_ARCH)' 'build/packages/debian$(DEB_DEBIAN)-$(DEB_ARCH)'
else
	$(Q)tools/deps deb
	$(Q)tools/deps-compiler "$${CC:-$$(dpkg-architecture -q DEB_HOST_GNU_TYPE)-gcc}"
	$(Q)rm -rf $(DEB) && mkdir -p $(DEB)/yoke-$(VERSION)
	$(Q)$(SOURCE_FILES) | tar --null -T - -c | tar -x -C $(DEB)/yoke-$(VERSION)
	$(Q)$(MAKE) -s $(SUBMAKE_FLAGS) $(NACL_JS)
	$(Q)cp $(NACL_JS) $(DEB)/nacl-fast.js
	$(Q)cd $(DEB)/yoke-$(VERSION) && MAKEFLAGS= COMMIT=$(COMMIT) NACL_JS=../nacl-fast.js dpkg-buildpackage -b -us -uc --build-profiles=pkg.yoke.own-tweetnacl
	$(Q)lintian --fail-on error,warning --suppress-tags $(NO_MAIL) $(DEB)/yoke_$(VERSION)_*.changes || [ '$(WERROR)' != 1 ]
	$(Q)mkdir $(DEB)/debug && find $(DEB) -maxdepth 1 -name '*-dbgsym_*' -exec mv -t $(DEB)/debug {} +
	$(Q)ls $(DEB)/*.deb
endif

.PHONY: package-test

package-test: deb ## test: install, upgrade, remove and purge the packages in a temporary root
	$(Q)tools/deps docs
	$(Q)tests/package/run

.PHONY: booted-test

booted-test: deb ## test: test crashes, the watchdog, upgrades, reloads and reboots on a booted Debian system
	$(Q)tools/deps lab
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs
	$(Q)tests/booted/run $(TESTS)

.PHONY: cross

ARCH ?= arm64 armhf
cross: ## test: build for [ARCH=arm64|armhf] and run the unit tests under an emulator
	$(Q)tools/deps cross
	$(Q)tests/cross/run $(ARCH)
