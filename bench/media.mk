# The media path from source to screen: bench/media/__main__.py describes the figures.

.PHONY: bench-media bench-full-hd

# The default of ROUNDS in bench.mk is for much shorter rounds.
bench-media: ## benchmark: benchmark latency, sync, loss and switching of the picture [ROUNDS=3 ONLY="latency loss"]
	$(Q)tools/deps bench-media
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs $(BUILD)/yoke-player.so $(BUILD)/yoke-encoder $(SOUND_CARD) $(TEST_PRELOADS)
	$(Q)BUILD=$(BUILD) python3 -B bench/media $(if $(filter-out file,$(origin ROUNDS)),--rounds $(ROUNDS)) $(if $(CLIP),--clip "$(CLIP)") $(ONLY)

bench-full-hd: ## benchmark: compare a 1080p60 capture card with ffmpeg, and a 1080p desktop with GStreamer [ROUNDS=2 CLIP=file]
	$(Q)$(MAKE) --no-print-directory bench-media ONLY="yuyv mjpeg slide moving" $(if $(filter file,$(origin ROUNDS)),ROUNDS=2)
