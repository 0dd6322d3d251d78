# frozen_string_literal: true

$stdout.sync = true
Sidekiq.logger.level = Logger::WARN

def pass_gate(name, number)
  sleep 0.02 while number >= 5 && !File.exist?(ENV.fetch(name))
end

# A Sidekiq job and its producer; ../README.md describes the protocol.
class Work
  include Sidekiq::Worker
  sidekiq_options queue: ENV.fetch('QUEUE')

  def perform(number)
    print "started #{number}\n"
    pass_gate('WORKER_GATE', number)
    print "finished #{number}\n"
  end
end

paced_numbers = Enumerator.new do |numbers|
  0.step do |number|
    sleep 0.1
    pass_gate('PRODUCER_GATE', number)
    numbers << number
  end
end

Thread.new do
  (ENV.key?('ON_DEMAND') ? $stdin.each_line.lazy.map(&:to_i) : paced_numbers).each do |number|
    Work.perform_async(number)
    print "queued #{number}\n"
  rescue StandardError => e
    print "failed #{e}\n"
  end
end
