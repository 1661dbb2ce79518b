# yoke-preview needs FFmpeg's libraries: built by `make preview` alone.
PREVIEW_PKGS = libavfilter libavcodec libavutil libcurl libturbojpeg
$(BUILD)/preview/%.o: FOLDER_PKGS = $(PREVIEW_PKGS)
# The unit tests link the queue, and do not need these libraries.
$(BUILD)/preview/queue.o: FOLDER_PKGS =
$(BUILD)/tests/test_preview_queue: $(BUILD)/preview/queue.o

.PHONY: preview install-preview

preview: ## build: build the preview service (installs FFmpeg's libraries first)
	$(Q)tools/deps preview
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs $(BUILD)/yoke-preview

$(BUILD)/yoke-preview: $(BUILD)/has-ffmpeg $(BUILD)/programs/preview.o $(call objects,preview) $(BUILD)/encoder/convert.o $(BUILD)/encoder/filter.o $(BUILD)/libscreen.a $(LIBS)
	$(Q)$(CC) $(ALL_CFLAGS) $(ALL_LDFLAGS) -o $@ $(filter %.o %.a,$^) $(PKG_LIBS) $(shell $(PKG_CONFIG) --libs $(PREVIEW_PKGS) libseccomp) -lm

install-preview: $(BUILD)/yoke-preview
	$(Q)install -D $< '$(DESTDIR)$(LIBEXECDIR)/yoke-preview'
	$(Q)install -D -m 644 -t '$(DESTDIR)$(UNITDIR)' systemd/yoke-preview.socket systemd/yoke-preview.service
	$(Q)sed -i 's,/usr/libexec/yoke,$(LIBEXECDIR),' '$(DESTDIR)$(UNITDIR)/yoke-preview.service'
	$(Q)install -D -m 644 systemd/sysusers-preview.conf '$(DESTDIR)$(SYSUSERSDIR)/yoke-preview.conf'
	$(Q)install -D -m 644 docs/man/yoke-preview.8 '$(DESTDIR)$(MANDIR)/man8/yoke-preview.8'
