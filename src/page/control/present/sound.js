// sound.js - turns captured sound into PCM records. Unlike compressed sound, they can be thinned or dropped at any point.

class SoundPacker {
  /** @type {number[][]} for each channel, the samples that did not fill a group */
  #rest = [[], []];

  /**
   * Lowers the sample rate by averaging groups of samples.
   * @param {AudioData} block
   * @param {number} timeMs
   * @param {SoundLimits} limits
   * @returns {MediaRecord}
   */
  pack(block, timeMs, limits) {
    const channels = Math.min(block.numberOfChannels, limits.channels);
    const group = Math.ceil(block.sampleRate / limits.rate);
    const rate = Math.round(block.sampleRate / group);
    const [left, right] = this.#rest.map((rest, channel) => {
      const samples = new Float32Array(rest.length + block.numberOfFrames);
      samples.set(rest);
      block.copyTo(samples.subarray(rest.length), {
        planeIndex: channel % block.numberOfChannels,
        format: "f32-planar",
      });
      return samples;
    });
    const count = Math.floor(left.length / group);
    this.#rest = [left, right].map((samples) => [...samples.subarray(count * group)]);

    const planes = channels === 2 ? [left, right] : [left.map((sample, at) => (sample + right[at]) / 2)];
    return mediaRecord(
      { type: RECORD_TYPE.sound, detail: channels, rate, size: 2 * channels * count, timeMs },
      (payload) => {
        planes.forEach((samples, channel) => {
          for (let index = 0; index < count; index++) {
            let sum = 0;
            for (let at = index * group; at < (index + 1) * group; at++) {
              sum += samples[at];
            }
            payload.setInt16(2 * (index * channels + channel), Math.max(-1, Math.min(1, sum / group)) * 32767, true);
          }
        });
      },
    );
  }
}
