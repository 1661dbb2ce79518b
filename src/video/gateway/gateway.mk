# yoke-gateway needs FFmpeg's libraries and libsodium: built by `make gateway` alone.
GATEWAY_PKGS = libavformat libavcodec libavutil libsodium
$(BUILD)/gateway/%.o: FOLDER_PKGS = $(GATEWAY_PKGS)
# The unit tests link these, and do not need the libraries.
GATEWAY_RULES := $(patsubst %,$(BUILD)/gateway/%.o,backlog guesses record viewer)
$(GATEWAY_RULES): FOLDER_PKGS =
$(BUILD)/tests/test_gateway_rules: $(GATEWAY_RULES)

.PHONY: gateway install-gateway

gateway: ## build: build the gateway for browser screens (installs FFmpeg's libraries first)
	$(Q)tools/deps gateway
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs $(BUILD)/yoke-gateway

# For tests. It lies beside the modules that it loads.
$(BUILD)/old-gateway: $(BUILD)/tests/old_gateway.o
$(BUILD)/old-gateway: private ALL_LDFLAGS += -Wl,--wrap=yk_copier_handle
$(BUILD)/tests/old_gateway.o: tests/lib/old_gateway.c $(BUILD)/gateway/copier.o
	@mkdir -p $(@D)
	$(Q)$(CC) $(ALL_CPPFLAGS) $(ALL_CFLAGS) -c -o $@ $<

$(BUILD)/yoke-gateway $(BUILD)/old-gateway: $(BUILD)/has-ffmpeg $(BUILD)/programs/gateway.o $(call objects,gateway) $(BUILD)/libscreen.a $(LIBS)
	$(Q)$(CC) $(ALL_CFLAGS) $(ALL_LDFLAGS) -o $@ $(filter %.o %.a,$^) $(PKG_LIBS) $(shell $(PKG_CONFIG) --libs $(GATEWAY_PKGS) libseccomp) -lm

install-gateway: $(BUILD)/yoke-gateway
	$(Q)install -D $< '$(DESTDIR)$(LIBEXECDIR)/yoke-gateway'
	$(Q)install -D -m 644 -t '$(DESTDIR)$(UNITDIR)' systemd/yoke-gateway.socket systemd/yoke-gateway.service
	$(Q)sed -i 's,/usr/libexec/yoke,$(LIBEXECDIR),' '$(DESTDIR)$(UNITDIR)/yoke-gateway.service'
	$(Q)install -D -m 644 systemd/sysusers-gateway.conf '$(DESTDIR)$(SYSUSERSDIR)/yoke-gateway.conf'
	$(Q)install -D -m 644 docs/man/yoke-gateway.8 '$(DESTDIR)$(MANDIR)/man8/yoke-gateway.8'
