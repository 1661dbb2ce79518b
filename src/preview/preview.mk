# yoke-preview needs FFmpeg's libraries: built by `make preview` alone.
PREVIEW_PKGS = libavfilter libavcodec libavutil libcurl libturbojpeg
$(BUILD)/preview/%.o: FOLDER_PKGS = $(PREVIEW_PKGS)
# The unit tests link the queue, and do not need these libraries.
$(BUILD)/preview/queue.o: FOLDER_PKGS =
$(BUILD)/tests/test_preview_queue: $(BUILD)/preview/queue.o

.PHONY: preview

preview: ## build the preview service (installs FFmpeg's libraries first)
	$(Q)tools/deps preview
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs $(BUILD)/yoke-preview

$(BUILD)/yoke-preview: $(BUILD)/programs/preview.o $(call objects,preview) $(BUILD)/encoder/convert.o $(BUILD)/encoder/filter.o $(BUILD)/libscreen.a $(LIBS)
	$(Q)$(CC) $(ALL_CFLAGS) $(ALL_LDFLAGS) -o $@ $^ $(PKG_LIBS) $(shell pkg-config --libs $(PREVIEW_PKGS) libseccomp) -lm
